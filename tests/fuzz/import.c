/*
 * Files of other programs: the first octet says whose ('k'eepalived, 'i'pvsadm, 'l'directord,
 * 'd'rbd, 'h'eartbeat, ha'r'esources, 'c'orosync, ci'b', c'm'an). What comes out must be valid.
 */
#include "tests/fuzz/fuzz.h"

#include "importer/input.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct import import;
    struct error err = {0};
    if (!size)
        return 0;
    import_begin(&import, schema);
    import.alone = true;
    import.for_pacemaker = size % 2;
    import.config_id = "fuzz";
    char *octets = string_of(data + 1, size - 1);
    char *text = input_decode(&import, "fuzz", octets, size - 1);
    (data[0] == 'k'   ? import_keepalived
     : data[0] == 'l' ? import_ldirectord
     : data[0] == 'd' ? import_drbd
     : data[0] == 'h' ? import_heartbeat
     : data[0] == 'r' ? import_haresources
     : data[0] == 'c' ? import_corosync
     : data[0] == 'b' ? import_cib
     : data[0] == 'm' ? import_cman
     : data[0] == 'v' ? import_lvm
     : data[0] == 'f' ? import_fstab
                      : import_ipvsadm)(&import, text, "fuzz");
    if (import_finish(&import, &err) != DONE) {
        fprintf(stderr, "not valid: %s %s\n", err.path ? err.path : "", error_message(&err));
        abort();
    }
    import_end(&import);
    error_clear(&err);
    free(octets);
    free(text);
    return 0;
}
