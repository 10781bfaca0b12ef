/*
 * libnftnl builds and parses nftables messages. It is loaded when a virtual server first needs it.
 */
#ifndef NORIA_IPVS_FILTER_NFTNL_H
#define NORIA_IPVS_FILTER_NFTNL_H

#include <netinet/in.h> /* before the kernel's headers, which then leave out what it has */

#include <libnftnl/chain.h>
#include <libnftnl/expr.h>
#include <libnftnl/rule.h>
#include <libnftnl/set.h>
#include <libnftnl/table.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>

#include "base/library.h"

/** The functions of libnftnl that the agent calls. */
#define NFTNL_FUNCTIONS(X)                                                                         \
    X(libnftnl, nftnl_nlmsg_build_hdr)                                                             \
    X(libnftnl, nftnl_table_alloc)                                                                 \
    X(libnftnl, nftnl_table_free)                                                                  \
    X(libnftnl, nftnl_table_set_str)                                                               \
    X(libnftnl, nftnl_table_set_u32)                                                               \
    X(libnftnl, nftnl_table_get_str)                                                               \
    X(libnftnl, nftnl_table_get_u32)                                                               \
    X(libnftnl, nftnl_table_nlmsg_build_payload)                                                   \
    X(libnftnl, nftnl_table_nlmsg_parse)                                                           \
    X(libnftnl, nftnl_chain_alloc)                                                                 \
    X(libnftnl, nftnl_chain_free)                                                                  \
    X(libnftnl, nftnl_chain_set_str)                                                               \
    X(libnftnl, nftnl_chain_set_u32)                                                               \
    X(libnftnl, nftnl_chain_set_s32)                                                               \
    X(libnftnl, nftnl_chain_get_str)                                                               \
    X(libnftnl, nftnl_chain_get_u32)                                                               \
    X(libnftnl, nftnl_chain_get_s32)                                                               \
    X(libnftnl, nftnl_chain_nlmsg_build_payload)                                                   \
    X(libnftnl, nftnl_chain_nlmsg_parse)                                                           \
    X(libnftnl, nftnl_rule_alloc)                                                                  \
    X(libnftnl, nftnl_rule_free)                                                                   \
    X(libnftnl, nftnl_rule_set_str)                                                                \
    X(libnftnl, nftnl_rule_get_str)                                                                \
    X(libnftnl, nftnl_rule_add_expr)                                                               \
    X(libnftnl, nftnl_rule_nlmsg_build_payload)                                                    \
    X(libnftnl, nftnl_rule_nlmsg_parse)                                                            \
    X(libnftnl, nftnl_expr_alloc)                                                                  \
    X(libnftnl, nftnl_expr_set)                                                                    \
    X(libnftnl, nftnl_expr_set_u32)                                                                \
    X(libnftnl, nftnl_expr_set_u64)                                                                \
    X(libnftnl, nftnl_expr_is_set)                                                                 \
    X(libnftnl, nftnl_expr_get_str)                                                                \
    X(libnftnl, nftnl_expr_get_u64)                                                                \
    X(libnftnl, nftnl_expr_foreach)                                                                \
    X(libnftnl, nftnl_expr_snprintf)                                                               \
    X(libnftnl, nftnl_set_alloc)                                                                   \
    X(libnftnl, nftnl_set_free)                                                                    \
    X(libnftnl, nftnl_set_set_data)                                                                \
    X(libnftnl, nftnl_set_set_str)                                                                 \
    X(libnftnl, nftnl_set_set_u32)                                                                 \
    X(libnftnl, nftnl_set_set_u64)                                                                 \
    X(libnftnl, nftnl_set_get_str)                                                                 \
    X(libnftnl, nftnl_set_get_u32)                                                                 \
    X(libnftnl, nftnl_set_get_u64)                                                                 \
    X(libnftnl, nftnl_set_add_expr)                                                                \
    X(libnftnl, nftnl_set_nlmsg_build_payload)                                                     \
    X(libnftnl, nftnl_set_nlmsg_parse)                                                             \
    X(libnftnl, nftnl_set_elem_alloc)                                                              \
    X(libnftnl, nftnl_set_elem_add)                                                                \
    X(libnftnl, nftnl_set_elem_set)                                                                \
    X(libnftnl, nftnl_set_elem_set_u32)                                                            \
    X(libnftnl, nftnl_set_elem_get)                                                                \
    X(libnftnl, nftnl_set_elem_foreach)                                                            \
    X(libnftnl, nftnl_set_elem_expr_foreach)                                                       \
    X(libnftnl, nftnl_set_elems_nlmsg_build_payload)                                               \
    X(libnftnl, nftnl_set_elems_nlmsg_parse)

/** Pointers to the functions of libnftnl. Any thread, once the library is loaded. */
extern struct libnftnl {
    NFTNL_FUNCTIONS(LIBRARY_MEMBER)
} libnftnl;

/** Load libnftnl with library_open(). Core thread. */
bool filter_open_library(char *error, size_t size);

#endif
