# Completion of noria for bash: the program itself knows what can follow.
_noria() {
    local line=${COMP_LINE:0:COMP_POINT} word begin
    local -a words options=()
    local -i at=1
    read -ra words <<<"$line"
    [[ $line != *[[:space:]] ]] || words+=("")
    while ((at < ${#words[@]} - 1)) && [[ ${words[at]} == -* ]]; do
        case ${words[at]} in
            -H | --host | --socket | --member)
                ((at < ${#words[@]} - 2)) || break # its value is being typed
                options+=("${words[@]:at:2}") && at+=2
                ;;
            *) at+=1 ;;
        esac
    done
    COMPREPLY=()
    [[ ${words[at]} != import || ${#words[@]} -le $((at + 2)) ]] || words[at]=load # a file follows
    if [[ ${words[-1]} != -* ]] && ((at < ${#words[@]} - 1)) &&
        [[ ${words[at]} =~ ^(load|backup|restore|support|--socket)$ || ${words[-2]} == -o ]]; then
        compopt -o default 2>/dev/null
        return
    fi
    # What bash takes for the word begins behind the last ":" or "=".
    begin=${words[-1]}
    begin=${begin%"${begin##*[:=]}"}
    while IFS=$'\t' read -r word _; do
        printf -v word %q "$word"
        COMPREPLY+=("${word#"$begin"}")
    done < <("${words[0]}" "${options[@]}" complete "${words[@]:at}" 2>/dev/null)
}
complete -F _noria noria
