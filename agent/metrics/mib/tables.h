/*
 * The MIB tables for metrics and thresholds, as plain data.
 */
#ifndef NORIA_METRICS_MIB_TABLES_H
#define NORIA_METRICS_MIB_TABLES_H

#include "agent/mib/table.h"

/** noriaMetricTable, noriaMetricValueTable and noriaThresholdTable, ended by NULL. */
extern const struct snmp_table *const metrics_tables[];

#endif
