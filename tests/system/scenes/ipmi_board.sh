# shellcheck shell=bash
# ipmi_board: the node gets a board at 192.0.2.2N, which OpenIPMI simulates. Its user is admin, with
# the password "secret". Switching the power off kills the node's cluster, and adds a line to
# /run/resets. The guest itself goes on, because the board runs in it.
ipmi_board() {
    machine board 0 "192.0.2.2$N"
    mkdir /run/board
    echo 1 >/run/board/power
    : >/run/resets
    cat >/usr/sbin/chassis <<'END'
#!/bin/sh
case "$*" in
    'get power') echo "power:$(cat /run/board/power)" ;;
    'set power 1') echo 1 >/run/board/power ;;
    'set power 0')
        systemctl kill --signal=KILL pacemaker corosync
        systemctl stop --no-block pacemaker corosync
        echo reset >>/run/resets
        echo 0 >/run/board/power ;;
    *) exit 1 ;;
esac
END
    chmod +x /usr/sbin/chassis
    cat >/run/board/lan.conf <<END
name "board"
set_working_mc 0x20
startlan 1
addr 192.0.2.2$N 623
priv_limit admin
allowed_auths_admin md5
guid $(printf '%032d' "$N")
endlan
chassis_control "/usr/sbin/chassis"
user 2 true "admin" "secret" admin 10 md5
END
    printf '%s\n' 'mc_setbmc 0x20' 'mc_add 0x20 0 no-device-sdrs 1 1 0 0x80 0 0' 'mc_enable 0x20' \
        >/run/board/commands
    ip netns exec board setsid -f ipmi_sim -n -c /run/board/lan.conf -f /run/board/commands \
        -s /run/board </dev/null >/run/board/log 2>&1
}

# resets COUNT: the board has reset this node so often.
resets() { [ "$(wc -l </run/resets)" = "$1" ]; }
