/*
 * The keywords of keepalived.conf(5) that versions 2.2.7 to 2.3.4 have in common. The import
 * reports any other keyword as a difference.
 */
#include "importer/keepalived/keepalived_grammar.h"

#include <stddef.h>
#include <string.h>

/* Health checks. */

#define COMMON                                                                                     \
    {"retry", RULE_NUMBER, 0, UINT32_MAX}, {"delay_before_retry", RULE_TIME, 0, 0},                \
        {"warmup", RULE_TIME, 0, 0}, {"delay_loop", RULE_TIME, 1, 0}, {"alpha", RULE_SWITCH},      \
    {                                                                                              \
        "log_all_failures", RULE_SWITCH                                                            \
    }

#define CONNECTION                                                                                 \
    COMMON, {"connect_ip", RULE_ADDRESS}, {"connect_port", RULE_NUMBER, 1, 65535},                 \
        {"bindto", RULE_ADDRESS}, {"bind_port", RULE_NUMBER, 1, 65535}, {"bind_if", RULE_ANY},     \
        {"connect_timeout", RULE_TIME, 1, UINT32_MAX},                                             \
    {                                                                                              \
        "fwmark", RULE_NUMBER, 0, UINT32_MAX                                                       \
    }

static const struct rule url[] = {{"path", RULE_ANY},
                                  {"digest", RULE_ANY, .first = true},
                                  {"status_code", RULE_ANY},
                                  {"virtualhost", RULE_ANY},
                                  {"regex", RULE_QUOTED},
                                  {"regex_no_match", RULE_FLAG},
                                  {"regex_options", RULE_ANY},
                                  {"regex_min_offset", RULE_NUMBER, 0, UINT32_MAX, .strict = true},
                                  {"regex_max_offset", RULE_NUMBER, 0, UINT32_MAX, .strict = true},
                                  {"regex_stack", RULE_ANY},
                                  {NULL}};

static const struct rule host[] = {CONNECTION, {NULL}};

static const struct rule web[] = {CONNECTION,
                                  {"nb_get_retry", RULE_NUMBER, 0, UINT32_MAX},
                                  {"virtualhost", RULE_ANY},
                                  {"http_protocol", RULE_WORD, .words = "1.0 1.1 1.0C 1.0c"},
                                  {"enable_sni", RULE_SWITCH},
                                  {"fast_recovery", RULE_SWITCH},
                                  {"url", RULE_BLOCK, .block = url},
                                  {NULL}};

static const struct rule tcp[] = {CONNECTION, {NULL}};

static const struct rule smtp[] = {
    CONNECTION, {"helo_name", RULE_ANY}, {"host", RULE_BLOCK, .block = host}, {NULL}};

static const struct rule dns[] = {
    CONNECTION,
    {"type", RULE_WORD, .words = "A NS CNAME SOA MX TXT AAAA RRSIG DNSKEY", .any_case = true},
    {"name", RULE_ANY, .first = true},
    {NULL}};

static const struct rule udp[] = {CONNECTION,
                                  {"payload", RULE_ANY},
                                  {"require_reply", RULE_ANY},
                                  {"min_reply_length", RULE_NUMBER, 0, 65535, .strict = true},
                                  {"max_reply_length", RULE_NUMBER, 0, 65535, .strict = true},
                                  {NULL}};

static const struct rule misc[] = {
    COMMON,
    {"misc_path", RULE_COMMAND, .consequence = "the check is left out"},
    {"misc_timeout", RULE_NUMBER, 0, 4294},
    {"misc_dynamic", RULE_FLAG},
    {"user", RULE_ANY},
    {NULL}};

static const struct rule file[] = {{"track_file", RULE_ANY},
                                   {"weight", RULE_NUMBER, -65535, 65535},
                                   {"dynamic", RULE_FLAG},
                                   {NULL}};

static const struct rule bfd[] = {
    {"name", RULE_ANY, .first = true}, {"alpha", RULE_SWITCH}, {NULL}};

/* Virtual servers. */

#define TIMES                                                                                      \
    {"delay_loop", RULE_TIME, 1, 0}, {"connect_timeout", RULE_TIME, 1, UINT32_MAX},                \
        {"retry", RULE_NUMBER, 1, UINT32_MAX, .strict = true},                                     \
        {"delay_before_retry", RULE_TIME, 0, 0}, {"warmup", RULE_TIME, 0, 0}

#define SCHEDULERS "rr wrr lc wlc lblc sh mh dh fo ovf lblcr sed nq twos"

static const struct rule real[] = {
    TIMES,
    {"weight", RULE_NUMBER, 0, 65535, .clamped = true, .wider = true},
    {"lvs_method", RULE_ANY},

    {"uthreshold", RULE_NUMBER, 0, UINT32_MAX},
    {"lthreshold", RULE_NUMBER, 0, UINT32_MAX},
    {"inhibit_on_failure", RULE_SWITCH},
    {"notify_up", RULE_COMMAND, .first = true},
    {"notify_down", RULE_COMMAND, .first = true},
    {"alpha", RULE_SWITCH},
    {"smtp_alert", RULE_SWITCH},
    {"virtualhost", RULE_ANY},
    {"snmp_name", RULE_ANY},
    {"TCP_CHECK", RULE_BLOCK, .block = tcp},
    {"HTTP_GET", RULE_BLOCK, .block = web},
    {"SSL_GET", RULE_BLOCK, .block = web},
    {"SMTP_CHECK", RULE_BLOCK, .block = smtp},
    {"DNS_CHECK", RULE_BLOCK, .block = dns},
    {"MISC_CHECK", RULE_BLOCK, .block = misc},
    {"UDP_CHECK", RULE_BLOCK, .block = udp},
    {"PING_CHECK", RULE_BLOCK, .block = tcp},
    {"BFD_CHECK", RULE_BLOCK, .block = bfd},
    {"FILE_CHECK", RULE_BLOCK, .block = file},
    {NULL}};

static const struct rule server[] = {
    TIMES,
    {"ip_family", RULE_WORD, .words = "inet inet6"},
    {"inhibit_on_failure", RULE_FLAG},
    {"lb_algo", RULE_WORD, .words = SCHEDULERS, .otherwise = "wlc"},
    {"lvs_sched", RULE_WORD, .words = SCHEDULERS, .otherwise = "wlc"},
    {"hashed", RULE_FLAG},
    {"ops", RULE_FLAG},
    {"flag-1", RULE_FLAG},
    {"flag-2", RULE_FLAG},
    {"flag-3", RULE_FLAG},
    {"sh-port", RULE_FLAG},
    {"sh-fallback", RULE_FLAG},
    {"mh-port", RULE_FLAG},
    {"mh-fallback", RULE_FLAG},
    {"lb_kind", RULE_ANY},
    {"lvs_method", RULE_ANY},
    {"persistence_engine", RULE_ANY},
    {"persistence_timeout", RULE_NUMBER, 1, 2678400, .bare = true, .strict = true},
    {"persistence_granularity", RULE_ANY},
    {"protocol", RULE_WORD, .words = "TCP UDP SCTP", .any_case = true, .otherwise = "UDP"},
    {"ha_suspend", RULE_FLAG},
    {"smtp_alert", RULE_SWITCH},
    {"virtualhost", RULE_ANY},
    {"snmp_name", RULE_ANY},
    {"alpha", RULE_FLAG},
    {"omega", RULE_FLAG},
    {"quorum_up", RULE_COMMAND, .first = true},
    {"quorum_down", RULE_COMMAND, .first = true},
    {"quorum", RULE_NUMBER, 1, UINT32_MAX, .otherwise = "1"},
    {"hysteresis", RULE_NUMBER, 0, UINT32_MAX},
    {"weight", RULE_NUMBER, 1, 65535, .clamped = true, .wider = true},
    {"sorry_server", RULE_ANY},
    {"sorry_server_inhibit", RULE_FLAG},
    {"sorry_server_lvs_method", RULE_ANY},
    {"real_server", RULE_BLOCK, .block = real},
    {NULL}};

static const struct rule ssl[] = {
    {"password", RULE_ANY}, {"ca", RULE_ANY}, {"certificate", RULE_ANY}, {"key", RULE_ANY}, {NULL}};

/* VRRP. */

#define TRACKS                                                                                     \
    {"track_interface", RULE_VALUES}, {"track_script", RULE_VALUES}, {"track_file", RULE_VALUES},  \
        {"track_process", RULE_VALUES},                                                            \
    {                                                                                              \
        "track_bfd", RULE_VALUES                                                                   \
    }

#define NOTIFIES                                                                                   \
    {"notify_master", RULE_COMMAND, .first = true},                                                \
        {"notify_backup", RULE_COMMAND, .first = true},                                            \
        {"notify_fault", RULE_COMMAND, .first = true},                                             \
        {"notify_stop", RULE_COMMAND, .first = true},                                              \
    {                                                                                              \
        "notify", RULE_COMMAND, .first = true                                                      \
    }

static const struct rule group[] = {{"group", RULE_VALUES, .first = true},
                                    TRACKS,
                                    NOTIFIES,
                                    {"smtp_alert", RULE_SWITCH},
                                    {"global_tracking", RULE_FLAG},
                                    {"sync_group_tracking_weight", RULE_FLAG},
                                    {"notify_priority_changes", RULE_SWITCH},
                                    {"", RULE_ANY},
                                    {NULL}};

static const struct rule authentication[] = {
    {"auth_type", RULE_WORD, .words = "PASS AH", .consequence = "keepalived sends no password"},
    {"auth_pass", RULE_ANY},
    {NULL}};

static const struct rule instance[] = {
    {"use_vmac", RULE_ANY},
    {"use_vmac_addr", RULE_FLAG},
    {"vmac_xmit_base", RULE_FLAG},
    {"use_ipvlan", RULE_ANY, .first = true},
    {"unicast_peer", RULE_VALUES},
    {"unicast_fault_no_peer", RULE_FLAG},
    {"check_unicast_src", RULE_FLAG},
    {"old_unicast_checksum", RULE_WORD, .words = "never", .bare = true},
    {"native_ipv6", RULE_FLAG},
    {"state", RULE_WORD, .words = "MASTER BACKUP", .otherwise = "BACKUP"},
    {"interface", RULE_ANY},
    {"vrf", RULE_ANY, .first = true},
    {"dont_track_primary", RULE_FLAG},
    TRACKS,
    {"mcast_src_ip", RULE_ADDRESS},
    {"unicast_src_ip", RULE_ADDRESS},
    {"mcast_dst_ip", RULE_ADDRESS},
    {"track_src_ip", RULE_FLAG},
    {"virtual_router_id", RULE_NUMBER, 1, 255, .strict = true, .fatal = true,
     .consequence = "keepalived does not start, and the instance is left out"},
    {"unicast_ttl", RULE_NUMBER, 0, 255, .strict = true},
    {"version", RULE_NUMBER, 2, 3, .first = true},
    {"priority", RULE_NUMBER, 1, 255, .strict = true, .otherwise = "100"},
    {"advert_int", RULE_TIME, 10000, 255000000},
    {"virtual_ipaddress", RULE_VALUES},
    {"virtual_ipaddress_excluded", RULE_VALUES},
    {"promote_secondaries", RULE_FLAG},
    {"linkbeat_use_polling", RULE_FLAG},
    {"virtual_routes", RULE_VALUES},
    {"virtual_rules", RULE_VALUES},
    {"accept", RULE_FLAG},
    {"no_accept", RULE_FLAG},
    {"skip_check_adv_addr", RULE_FLAG},
    {"strict_mode", RULE_SWITCH},
    {"preempt", RULE_FLAG},
    {"nopreempt", RULE_FLAG},
    {"preempt_delay", RULE_TIME, 0, 0},
    {"debug", RULE_ANY},
    NOTIFIES,
    {"notify_deleted", RULE_COMMAND, .bare = true, .first = true},
    {"notify_master_rx_lower_pri", RULE_COMMAND, .first = true},
    {"smtp_alert", RULE_SWITCH},
    {"notify_priority_changes", RULE_SWITCH},
    {"lvs_sync_daemon_interface", RULE_ANY},
    {"garp_master_delay", RULE_NUMBER, 0, 4294},
    {"garp_master_refresh", RULE_NUMBER, 0, UINT32_MAX},
    {"garp_master_repeat", RULE_NUMBER, 0, UINT32_MAX, .at_least_one = true},
    {"garp_master_refresh_repeat", RULE_NUMBER, 0, UINT32_MAX, .at_least_one = true},
    {"garp_lower_prio_delay", RULE_NUMBER, 0, 4294},
    {"garp_lower_prio_repeat", RULE_NUMBER, 0, INT32_MAX},
    {"down_timer_adverts", RULE_NUMBER, 1, 100},
    {"garp_extra_if", RULE_ANY},
    {"vmac_garp_intvl", RULE_ANY},
    {"lower_prio_no_advert", RULE_SWITCH},
    {"higher_prio_send_advert", RULE_SWITCH},
    {"kernel_rx_buf_size", RULE_NUMBER, 0, UINT32_MAX, .strict = true},
    {"authentication", RULE_BLOCK, .block = authentication},
    {NULL}};

static const struct rule script[] = {
    {"script", RULE_COMMAND, .consequence = "no instance tracks it"},
    {"interval", RULE_NUMBER, 0, 4294, .at_least_one = true, .wider = true},
    {"timeout", RULE_NUMBER, 0, 4294, .at_least_one = true, .wider = true},
    {"weight", RULE_NUMBER, -253, 253, .clamped = true},
    {"rise", RULE_NUMBER, 1, INT32_MAX, .otherwise = "1"},
    {"fall", RULE_NUMBER, 1, INT32_MAX, .otherwise = "1"},
    {"user", RULE_ANY},
    {"init_fail", RULE_FLAG},
    {NULL}};

static const struct rule process[] = {
    {"process", RULE_ANY, .first = true},
    {"param_match", RULE_WORD, .words = "initial partial", .bare = true},
    {"weight", RULE_NUMBER, -254, 254, .first = true},
    {"quorum", RULE_NUMBER, 1, 65535},
    {"quorum_max", RULE_NUMBER, 0, 65535},
    {"delay", RULE_TIME, 1, 3600000000},
    {"terminate_delay", RULE_TIME, 1, 3600000000},
    {"fork_delay", RULE_TIME, 1, 3600000000},
    {"full_command", RULE_FLAG},
    {NULL}};

static const struct rule track_file[] = {
    {"file", RULE_ANY, .first = true},
    {"weight", RULE_NUMBER, -254, 254, .first = true, .otherwise = "1"},
    {"init_file", RULE_ANY},
    {NULL}};

static const struct rule bfd_session[] = {{"neighbor_ip", RULE_ADDRESS},
                                          {"neighbour_ip", RULE_ADDRESS},
                                          {"source_ip", RULE_ADDRESS},
                                          {"min_rx", RULE_ANY},
                                          {"min_tx", RULE_ANY},
                                          {"idle_tx", RULE_ANY},
                                          {"multiplier", RULE_NUMBER, 1, 255, .strict = true},
                                          {"passive", RULE_FLAG},
                                          {"ttl", RULE_NUMBER, 1, 255, .strict = true},
                                          {"hoplimit", RULE_NUMBER, 1, 255, .strict = true},
                                          {"max_hops", RULE_NUMBER, -1, 255, .strict = true},
                                          {"weight", RULE_NUMBER, -253, 253},
                                          {"vrrp", RULE_FLAG},
                                          {"checker", RULE_FLAG},
                                          {NULL}};

static const struct rule track_group[] = {{"group", RULE_VALUES}, {NULL}};

static const struct rule garp_group[] = {{"garp_interval", RULE_TIME, 0, INT32_MAX},
                                         {"gna_interval", RULE_TIME, 0, INT32_MAX},
                                         {"interface", RULE_ANY},
                                         {"interfaces", RULE_VALUES},
                                         {NULL}};

/* The block global_defs, and the top level. */

static const struct rule settings[] = {
    {"process_names", RULE_ANY},
    {"process_name", RULE_ANY},
    {"vrrp_process_name", RULE_ANY},
    {"checker_process_name", RULE_ANY},
    {"lvs_process_name", RULE_ANY},
    {"bfd_process_name", RULE_ANY},
    {"router_id", RULE_ANY},
    {"notification_email_from", RULE_ANY},
    {"smtp_server", RULE_ANY},
    {"smtp_helo_name", RULE_ANY},
    {"default_interface", RULE_ANY},
    {"lvs_timeouts", RULE_ANY},
    {"lvs_flush", RULE_ANY},
    {"lvs_flush_on_stop", RULE_ANY},
    {"lvs_flush_onstop", RULE_ANY},
    {"lvs_sync_daemon", RULE_ANY, .first = true},
    {"vrrp_mcast_group4", RULE_ADDRESS},
    {"vrrp_mcast_group6", RULE_ADDRESS},
    {"vrrp_garp_extra_if", RULE_ANY},
    {"vrrp_vmac_garp_intvl", RULE_ANY},
    {"vrrp_iptables", RULE_ANY},
    {"vrrp_ipsets", RULE_ANY},
    {"nftables", RULE_ANY, .first = true},
    {"nftables_ipvs", RULE_ANY},
    {"vrrp_cpu_affinity", RULE_ANY},
    {"checker_cpu_affinity", RULE_ANY},
    {"bfd_cpu_affinity", RULE_ANY},
    {"notify_fifo", RULE_ANY, .first = true},
    {"vrrp_notify_fifo", RULE_ANY, .first = true},
    {"lvs_notify_fifo", RULE_ANY, .first = true},
    {"snmp_socket", RULE_ANY},
    {"dbus_service_name", RULE_ANY},
    {"script_user", RULE_ANY},
    {"vrrp_rx_bufs_policy", RULE_ANY},
    {"vmac_prefix", RULE_ANY, .first = true},
    {"vmac_addr_prefix", RULE_ANY, .first = true},
    {"umask", RULE_ANY},
    {"reload_time_file", RULE_ANY},
    {"reload_file", RULE_ANY},
    {"config_save_dir", RULE_ANY},
    {"tmp_config_directory", RULE_ANY},
    {"dynamic_interfaces", RULE_ANY},
    {"include_check", RULE_ANY},
    {"random_seed", RULE_ANY},
    {"vrrp_netlink_cmd_rcv_bufs", RULE_ANY},
    {"vrrp_netlink_monitor_rcv_bufs", RULE_ANY},
    {"process_monitor_rcv_bufs", RULE_ANY},
    {"lvs_netlink_cmd_rcv_bufs", RULE_ANY},
    {"lvs_netlink_monitor_rcv_bufs", RULE_ANY},
    {"nftables_priority", RULE_ANY},
    {"nftables_ipvs_priority", RULE_ANY},
    {"nftables_ipvs_start_fwmark", RULE_ANY},
    {"vrrp_rlimit_rttime", RULE_ANY},
    {"vrrp_rlimit_rtime", RULE_ANY},
    {"checker_rlimit_rttime", RULE_ANY},
    {"checker_rlimit_rtime", RULE_ANY},
    {"bfd_rlimit_rttime", RULE_ANY},
    {"bfd_rlimit_rtime", RULE_ANY},
    {"checker_priority", RULE_ANY},
    {"bfd_priority", RULE_ANY},
    {"checker_rt_priority", RULE_ANY},
    {"bfd_rt_priority", RULE_ANY},
    {"startup_script", RULE_COMMAND, .first = true},
    {"shutdown_script", RULE_COMMAND, .first = true},
    {"notify_fifo_script", RULE_COMMAND, .first = true},
    {"vrrp_notify_fifo_script", RULE_COMMAND, .first = true},
    {"lvs_notify_fifo_script", RULE_COMMAND, .first = true},
    {"smtp_alert", RULE_SWITCH},
    {"smtp_alert_vrrp", RULE_SWITCH},
    {"smtp_alert_checker", RULE_SWITCH},
    {"checker_log_all_failures", RULE_SWITCH},
    {"vrrp_min_garp", RULE_SWITCH},
    {"vrrp_lower_prio_no_advert", RULE_SWITCH},
    {"vrrp_higher_prio_send_advert", RULE_SWITCH},
    {"vrrp_notify_priority_changes", RULE_SWITCH},
    {"vrrp_netlink_cmd_rcv_bufs_force", RULE_SWITCH},
    {"vrrp_netlink_monitor_rcv_bufs_force", RULE_SWITCH},
    {"process_monitor_rcv_bufs_force", RULE_SWITCH},
    {"lvs_netlink_cmd_rcv_bufs_force", RULE_SWITCH},
    {"lvs_netlink_monitor_rcv_bufs_force", RULE_SWITCH},
    {"rs_init_notifies", RULE_SWITCH},
    {"no_checker_emails", RULE_SWITCH},
    {"no_email_faults", RULE_FLAG},
    {"disable_local_igmp", RULE_FLAG},
    {"nftables_ifindex", RULE_FLAG},
    {"nftables_counters", RULE_FLAG},
    {"vrrp_check_unicast_src", RULE_FLAG},
    {"vrrp_skip_check_adv_addr", RULE_FLAG, .wider = true},
    {"vrrp_strict", RULE_FLAG, .wider = true},
    {"vrrp_no_swap", RULE_FLAG},
    {"checker_no_swap", RULE_FLAG},
    {"bfd_no_swap", RULE_FLAG},
    {"fifo_write_vrrp_states_on_reload", RULE_FLAG},
    {"enable_traps", RULE_FLAG},
    {"enable_snmp_vrrp", RULE_FLAG},
    {"enable_snmp_keepalived", RULE_FLAG},
    {"enable_snmp_rfc", RULE_FLAG},
    {"enable_snmp_rfcv2", RULE_FLAG},
    {"enable_snmp_rfcv3", RULE_FLAG},
    {"enable_snmp_checker", RULE_FLAG},
    {"enable_dbus", RULE_FLAG},
    {"enable_script_security", RULE_FLAG},
    {"log_unknown_vrids", RULE_FLAG},
    {"reload_check_config", RULE_FLAG},
    {"reload_repeat", RULE_FLAG},
    {"data_use_instance", RULE_FLAG},

    {"smtp_connect_timeout", RULE_NUMBER, 0, 4294, .at_least_one = true},
    {"startup_script_timeout", RULE_NUMBER, 1, 1000},
    {"shutdown_script_timeout", RULE_NUMBER, 1, 1000},
    {"max_auto_priority", RULE_NUMBER, -1, 99, .bare = true},
    {"min_auto_priority_delay", RULE_NUMBER, 1, 10000000},
    {"vrrp_garp_master_delay", RULE_NUMBER, 0, 4294},
    {"vrrp_garp_master_repeat", RULE_NUMBER, 0, UINT32_MAX, .at_least_one = true},
    {"vrrp_garp_master_refresh", RULE_NUMBER, 0, UINT32_MAX},
    {"vrrp_garp_master_refresh_repeat", RULE_NUMBER, 0, UINT32_MAX, .at_least_one = true},
    {"vrrp_garp_lower_prio_delay", RULE_NUMBER, 0, 4294},
    {"vrrp_garp_lower_prio_repeat", RULE_NUMBER, 0, INT32_MAX},
    {"vrrp_down_timer_adverts", RULE_NUMBER, 1, 100},
    {"vrrp_garp_interval", RULE_TIME, 1, UINT32_MAX},
    {"vrrp_gna_interval", RULE_TIME, 1, UINT32_MAX},
    {"vrrp_version", RULE_NUMBER, 2, 3},
    {"vrrp_priority", RULE_NUMBER, -20, 19},
    {"vrrp_rt_priority", RULE_NUMBER, 1, 99},
    {"vrrp_rx_bufs_multiplier", RULE_NUMBER, 1, UINT32_MAX, .strict = true},
    {"vrrp_startup_delay", RULE_TIME, 1000, UINT32_MAX},
    {"notification_email", RULE_VALUES},
    {NULL}};

static const struct rule root[] = {{"global_defs", RULE_BLOCK, .block = settings},
                                   {"SSL", RULE_BLOCK, .block = ssl},
                                   {"virtual_server_group", RULE_VALUES},
                                   {"virtual_server", RULE_BLOCK, .block = server},
                                   {"track_group", RULE_BLOCK, .block = track_group},
                                   {"static_ipaddress", RULE_VALUES},
                                   {"static_routes", RULE_VALUES},
                                   {"static_rules", RULE_VALUES},
                                   {"vrrp_sync_group", RULE_BLOCK, .block = group},
                                   {"garp_group", RULE_BLOCK, .block = garp_group},
                                   {"linkbeat_interfaces", RULE_VALUES},
                                   {"vrrp_instance", RULE_BLOCK, .block = instance},
                                   {"vrrp_script", RULE_BLOCK, .block = script},
                                   {"vrrp_track_process", RULE_BLOCK, .block = process},
                                   {"track_process", RULE_BLOCK, .block = process},
                                   {"interface_up_down_delays", RULE_VALUES},
                                   {"vrrp_track_file", RULE_BLOCK, .block = track_file},
                                   {"track_file", RULE_BLOCK, .block = track_file},
                                   {"bfd_instance", RULE_BLOCK, .block = bfd_session},
                                   {"linkbeat_use_polling", RULE_ANY},
                                   {"net_namespace", RULE_ANY},
                                   {"net_namespace_ipvs", RULE_ANY},
                                   {"namespace_with_ipsets", RULE_ANY},
                                   {"use_pid_dir", RULE_ANY},
                                   {"instance", RULE_ANY},
                                   {"child_wait_time", RULE_ANY},
                                   {NULL}};

const struct rule *const keepalived_rules = root;

const struct rule *rule_find(const struct rule *rules, const char *keyword)
{
    while (rules->keyword && *rules->keyword && strcmp(rules->keyword, keyword))
        rules++;
    return rules->keyword ? rules : NULL;
}

bool rule_opens(const struct rule *rule)
{
    return rule->kind == RULE_BLOCK || rule->kind == RULE_VALUES;
}
