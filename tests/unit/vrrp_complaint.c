/*
 * Messages of keepalived find their settings. Their texts are of keepalived 2.2.7 and 2.3, or made
 * up like them.
 */
#include "tests/unit/given.h"

#include "backends/vrrp/keepalived/complaint.h"
#include "backends/vrrp/model/generate.h"
#include "base/file.h"

#include <cmocka.h>
#include <fcntl.h>

#define INSTANCE(name, vrid, more)                                                                 \
    "<instance><name>" name "</name><interface>eth" vrid "</interface><virtual-router-id>" vrid    \
    "</virtual-router-id>" more "<virtual-address><address>10.0.0." vrid                           \
    "</address></virtual-address></instance>"

static const char configuration[] =
    "<vrrp xmlns=\"urn:noria:yang:noria-vrrp\"><script-user>olga</script-user>"
    "<startup-delay>5</startup-delay>"
    "<script><name>web</name><command>/usr/bin/true</command></script>"
    "<file><name>load</name><file>/run/load</file></file>"
    "<sync-group><name>both</name><member>web</member><member>web-2</member></sync-group>" //
    INSTANCE("web", "5", "")                                                               //
    INSTANCE("web-2", "52",
             "<version>vrrp-v2</version><authentication><password>later</password>"
             "</authentication><promote-secondaries>true</promote-secondaries>"
             "<down-timer-advertisements>5</down-timer-advertisements>") "</vrrp>";

static const struct {
    const char *message, *setting, *path;
} cases[] = {
    {"Warning - script web is not used", "vrrp script web command", "/script[name='web']"},
    {"Disabling track script web due to insecure", "vrrp script web command",
     "/script[name='web']"},
    {"Track file directory for load does not exist - removing", "vrrp file load file",
     "/file[name='load']"},
    {"track file /run/load is not accessible - ignoring", "vrrp file load file",
     "/file[name='load']"},
    {"Sync group both has no virtual router(s). removing", "vrrp sync-group both member",
     "/sync-group[name='both']"},
    {"(both) something new", "vrrp sync-group both", "/sync-group[name='both']"},
    {"web-2 and web both use VRID 5 with IPv4 on interface eth5",
     "vrrp instance web-2 virtual-router-id", "/instance[name='web-2']"},
    {"(web) disabling ARP since interface does not support it", "vrrp instance web interface",
     "/instance[name='web']"},
    {"(web): no interface for vip 10.0.0.5 - removing",
     "vrrp instance web virtual-address 10.0.0.5", "/instance[name='web']"},
    {"(web-2) virtual_router_id has a new limit", "vrrp instance web-2 virtual-router-id",
     "/instance[name='web-2']"},
    {"Interface eth52 is of no use.", "vrrp instance web-2 interface", "/instance[name='web-2']"},
    {"(web) Cannot find an IP address to use for interface eth5",
     "vrrp instance web source-address", "/instance[name='web']"},
    {"Unable to set default user olga for script", "vrrp script-user", ""},
    {"vrrp_startup_delay is gone", "vrrp startup-delay", ""},
    {"Try again later", "vrrp", ""}, /* it tells nothing of a password */
};

static void a_message_names_its_setting(void **state)
{
    struct snapshot *snapshot = given_snapshot(NULL, configuration);
    struct vrrp_text text;
    struct error error = {0};
    assert_int_equal(vrrp_generate_slice(schema, snapshot, "/run/x", NULL, &text, &error), DONE);
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        char quoted[128];
        snprintf(quoted, sizeof(quoted), "take '%s': ", cases[i].setting);
        assert_int_equal(vrrp_complaints_judge(cases[i].message, text.text, &error), REFUSED);
        if (!strstr(error_message(&error), quoted))
            fail_msg("%s is not in: %s", quoted, error_message(&error));
        assert_string_equal(error.path + strlen(VRRP_TOP), cases[i].path);
        error_clear(&error);
    }
    vrrp_text_clear(&text);
    snapshot_unref(snapshot);
}

/* Return the schema node of words such as "vrrp instance web preempt hold-time", or NULL. */
static const struct lysc_node *find_setting(char *words)
{
    const struct lys_module *module = ly_ctx_get_module_implemented(schema->ctx, "noria-vrrp");
    const struct lysc_node *node = NULL;
    for (char *word; (word = strsep(&words, " "));) {
        if (!(node = lys_find_child(node, module, word, 0, 0, 0)))
            return NULL;
        if (node->nodetype == LYS_LIST)
            strsep(&words, " ");
    }
    return node;
}

/* The configuration of the first release has many of the settings. */
static void each_line_names_a_setting(void **state)
{
    size_t size, named = 0;
    char *all = file_read_at(
        AT_FDCWD, NORIA_SOURCE_DIR "/tests/released/2026-11-29.configuration/configuration.xml",
        1 << 20, &size);
    struct snapshot *snapshot = given_snapshot(NULL, all);
    struct vrrp_text text;
    struct error error = {0};
    assert_int_equal(vrrp_generate_slice(schema, snapshot, "/run/x", NULL, &text, &error), DONE);
    char *rest = text.text, *copy = strdup(text.text);
    bool own = false; /* The block is one of the agent's own. */
    for (unsigned number = 1; rest; number++) {
        const char *line = strsep(&rest, "\n");
        char message[64], words[256];
        own = *line == ' ' ? own : strstr(line, "\"noria.") != NULL;
        if (own || *line != ' ' || strstr(line, "    }") ||
            strstr(line, "enable_script_security") || strstr(line, "dynamic_interfaces") ||
            strstr(line, "vrrp_notify_") || strstr(line, "vrrp_higher_prio_send_advert"))
            continue;
        snprintf(message, sizeof(message), "(Line %u) something new", number);
        assert_int_equal(vrrp_complaints_judge(message, copy, &error), REFUSED);
        assert_int_equal(sscanf(error_message(&error), "%*[^']'%255[^']", words), 1);
        const struct lysc_node *node = find_setting(words);
        if (!node || !node->parent)
            fail_msg("%s\n%s", line, error_message(&error));
        error_clear(&error);
        named++;
    }
    assert_true(named > 70);
    free(copy);
    free(all);
    vrrp_text_clear(&text);
    snapshot_unref(snapshot);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_message_names_its_setting),
                                       cmocka_unit_test(each_line_names_a_setting)};
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
