#compdef noria
# Completion of noria for zsh: the program itself knows what can follow, and what that means.
local -a options found
local -i at=2
local line
while (( at < CURRENT )) && [[ $words[at] == -* ]]; do
    case $words[at] in
        -H|--host|--socket|--member)
            (( at + 1 < CURRENT )) || break # its value is being typed
            options+=("${(@Q)words[at,at+1]}"); (( at += 2 )) ;;
        *) (( at += 1 )) ;;
    esac
done
if [[ $words[at] == (load|backup|restore|support|--socket) && $words[CURRENT] != -* ]] && (( at < CURRENT )); then
    _files
    return
fi
for line in "${(@f)$($words[1] $options complete "${(@Q)words[at,CURRENT]}" 2>/dev/null)}"; do
    [[ -z $line ]] || found+=("${${line%%$'\t'*}//:/\\:}:${line#*$'\t'}")
done
_describe noria found
