# Alert rules for nodes with Noria. In prometheus.yml:
#
#     rule_files: [/usr/share/noria/prometheus/rules.yml]
#
# The group 'noria' tells of every fault, through the node's status. The two groups after it only
# add the name of the object. No rule fires for a drain or a maintenance.
#
# 'exported_instance' is the VRRP instance: the label 'instance' is Prometheus' own, the node.
# Where several pairs have a VRRP instance of one name, give the targets of each pair a label 'site'.
groups:
  - name: noria
    rules:
      - alert: NoriaAgentDown
        # A member in maintenance may be down for an hour.
        expr: up{job="noria"} == 0 unless last_over_time(noria_member_duty[1h]) == 2
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} gives no metrics"
          description: "Services in the kernel go on. See whether noriad runs (systemctl status noriad) and Prometheus may reach its port."
      - alert: NoriaBackendDown
        expr: noria_backend_up == 0
        for: 2m
        labels: {severity: major}
        annotations:
          summary: "{{ $labels.instance }}: the backend {{ $labels.backend }} does not reach its engine"
          description: "'noria status' says why."
      - alert: NoriaNodeCritical
        # A failed scrape between two good ones does not start the wait anew.
        expr: last_over_time(noria_verdict_status[2m]) == 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: something does not serve"
          description: "'noria status' says what, and why."
      - alert: NoriaNodeWarning
        # Neither does a short outage.
        expr: >-
          last_over_time(noria_verdict_status[2m]) >= 1
          unless min_over_time(noria_verdict_status[2m]) == 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: something is down or needs attention"
          description: "'noria status' says what, and why."
      - alert: NoriaMaintenanceForgotten
        expr: noria_member_off_duty_seconds > 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has been out of service for {{ $value | humanizeDuration }}"
          description: "Its services lack this standby. 'noria group take-back' ends that."
      - alert: NoriaAlarm
        expr: sum without (severity) (noria_alarms_active{severity=~"critical|major"}) > 0
        for: 1m
        labels: {severity: major}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} critical or major alarms"
          description: "'noria alarms' lists them, and says what to do."

  - name: noria-services
    rules:
      - alert: NoriaServiceLost
        expr: noria_virtual_server_quorum_met == 0 unless on (job, instance) noria_verdict_status < 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.virtual_server }} has too few real servers on {{ $labels.instance }}"
          description: "'noria servers {{ $labels.virtual_server }}' names those that are down."
      - alert: NoriaRealServersDown
        expr: >-
          sum by (instance, address) (
            (noria_real_server_up unless noria_real_server_taken_out) == bool 0) > 0
          unless on (instance) noria_verdict_status == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.address }} is down for {{ $value }} virtual servers"
          description: "One alert for each host: see whether it runs and is reached from {{ $labels.instance }}."
      - alert: NoriaDirectorDown
        expr: noria_director_up == 0 unless on (job, instance) noria_verdict_status == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: the kernel's IPVS does not work for the director {{ $labels.director }}"
          description: "See that the module ip_vs is loaded and the network namespace exists."
      - alert: NoriaVrrpFault
        expr: noria_vrrp_instance_fault == 1
        for: 1m
        labels: {severity: major}
        annotations:
          summary: "{{ $labels.instance }} cannot take part in the VRRP instance {{ $labels.exported_instance }}"
          description: "Its interface or a script that it tracks has failed."
      - alert: NoriaVrrpMasters
        # keepalived goes on without its agent: a silent node of the site may be the master.
        expr: >-
          sum by (site, exported_instance) (noria_vrrp_instance_master) > 1
          or (sum by (site, exported_instance) (noria_vrrp_instance_master) == 0
              unless on (site) (up{job="noria"} == 0 or noria_backend_up{backend="vrrp"} == 0))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The VRRP instance {{ $labels.exported_instance }} has {{ $value }} masters"
          description: "Two masters do not see each other's advertisements: look at the network between them. Without a master, 'noria vrrp' says why."

  - name: noria-storage-and-cluster
    rules:
      - alert: NoriaVolumePeerLost
        expr: noria_volume_peer_connected == 0 and on (job, instance) noria_verdict_status > 0
        for: 5m
        labels: {severity: major}
        annotations:
          summary: "{{ $labels.instance }} has lost {{ $labels.peer }} for the volume {{ $labels.resource }}"
          description: "What is written now is on one node alone."
      - alert: NoriaVolumeOutdated
        expr: noria_volume_up_to_date == 0 and on (job, instance) noria_verdict_status > 0
        for: 30m
        labels: {severity: major}
        annotations:
          summary: "{{ $labels.instance }} has no current copy of the volume {{ $labels.resource }}"
          description: "'noria volumes' says how far the synchronisation is, or why there is none."
      - alert: NoriaClusterWithoutQuorum
        expr: noria_cluster_quorate == 0 and on (job, instance) noria_verdict_status > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is in a part of the cluster without quorum"
          description: "Its resources are stopped until enough nodes see each other."
      - alert: NoriaClusterResourcesFailed
        expr: noria_cluster_resources_failed > 0
        for: 5m
        labels: {severity: major}
        annotations:
          summary: "{{ $value }} resources of the cluster have failed"
          description: "'noria cluster' names them."

  - name: noria-node
    rules:
      - alert: NoriaFileSystemFull
        expr: >-
          noria_node_file_system_available_bytes / noria_node_file_system_size_bytes < 0.1
          and noria_node_file_system_read_only == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }} is nearly full"
          description: "{{ $value | humanizePercentage }} are free."
      - alert: NoriaMemoryLow
        expr: noria_node_memory_available_bytes / noria_node_memory_total_bytes < 0.05
        for: 5m
        labels: {severity: major}
        annotations:
          summary: "{{ $labels.instance }} has little memory left"
          description: "{{ $value | humanizePercentage }} can be had without swapping."
      - alert: NoriaConntrackFull
        expr: noria_node_conntrack_entries / noria_node_conntrack_entries_limit > 0.9
        for: 1m
        labels: {severity: major}
        annotations:
          summary: "{{ $labels.instance }} can soon track no more connections"
          description: "New connections are dropped when the table is full: raise net.netfilter.nf_conntrack_max."
      - alert: NoriaPressure
        expr: rate(noria_node_pressure_stalled_seconds_total[5m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Tasks on {{ $labels.instance }} wait for {{ $labels.resource }}"
          description: "In {{ $value | humanizePercentage }} of the time no task could go on."
      - alert: NoriaInterfaceErrors
        expr: rate(noria_node_interface_received_errors_total[5m]) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.interface }} on {{ $labels.instance }} receives packets with errors"
          description: "{{ $value | humanize }} a second: look at the cable and the switch's port."
