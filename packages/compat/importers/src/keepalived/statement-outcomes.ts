import type { Outcome } from '../import-result.ts';

const ELECTION: Outcome = [
  'dropped',
  'applies only to VRRP: the cluster decides which node holds a virtual IP',
];
const ANNOUNCED: Outcome = [
  'dropped',
  'ocf:holdfast:addresses sends gratuitous ARP when it starts (arp_count)',
];
const MEMBERS: Outcome = ['dropped', 'nodes learn their peers through holdfast cluster join'];
const VIRTUAL_MAC: Outcome = [
  'dropped',
  'the virtual IP uses the MAC address of its node and is announced to neighbours; ' +
    'replace any use of the name of the virtual interface',
];
const DETECTION: Outcome = [
  'dropped',
  'use holdfast cluster init --detection-timeout to set when a node counts as lost',
];
const BOOT_DELAY: Outcome = [
  'dropped',
  'a node takes part as soon as its daemon runs: set preempt_delay on the tracker to delay a failback, or start ' +
    'holdfastd.service later',
];
const DAEMON: Outcome = ['dropped', 'applies only to the keepalived process'];
/** The import outcome of mail settings. */
export const MAIL: Outcome = ['kept', 'applied to the mail alert'];
/** The import outcome of mail settings if keepalived would not have sent any mail. */
export const NO_MAIL: Outcome = [
  'dropped',
  'keepalived sent no mail: it requires both notification_email and smtp_alert',
];
const FIXED: Outcome = ['dropped', 'static setting: move it to the network configuration of this host'];
const IPVS: Outcome = ['dropped', 'applies only to IPVS: imported pools use the nftables backend'];
const UNTRACKED: Outcome = ['dropped', 'not tracked by any instance on this node, so it had no effect'];

/** Import outcomes of top-level blocks that are not translated. */
export const TOP_LEVEL_OUTCOMES: Readonly<Record<string, Outcome>> = {
  virtual_server: ['dropped', 'has no address'],
  virtual_server_group: ['dropped', 'not used by any virtual_server'],
  SSL: ['dropped', 'pool checks do not present a client certificate'],
  static_ipaddress: FIXED,
  static_routes: FIXED,
  static_rules: FIXED,
  linkbeat_interfaces: ['dropped', 'ocf:holdfast:addresses monitors the link state of its interface'],
  linkbeat_use_polling: ['dropped', 'ocf:holdfast:addresses monitors the link state of its interface'],
  interface_up_down_delays: ['dropped', 'an interface counts as down as soon as a monitor finds it down'],
  vrrp_script: UNTRACKED,
  track_process: UNTRACKED,
  track_file: UNTRACKED,
  track_group: FIXED,
  bfd_instance: ['dropped', 'BFD is not supported; heartbeats monitor every cluster link'],
  garp_group: ANNOUNCED,
  net_namespace: DAEMON,
  instance: DAEMON,
};

/** Import outcomes of the keywords in `global_defs`. */
export const GLOBAL_OUTCOMES: Readonly<Record<string, Outcome>> = {
  notification_email: MAIL,
  notification_email_from: MAIL,
  smtp_server: MAIL,
  smtp_alert: MAIL,
  smtp_alert_vrrp: MAIL,
  smtp_connect_timeout: ['dropped', 'alerts time out after 30 s (timeout)'],
  smtp_helo_name: ['dropped', 'not needed by the mail alert'],
  router_id: ['dropped', 'alert mails include the node name'],
  vrrp_strict: ['dropped', 'the node that holds the virtual IP always accepts packets for it'],
  vrrp_startup_delay: BOOT_DELAY,
  vrrp_delay_after_boot: BOOT_DELAY,
  startup_script: ['dropped', 'not run: call it from a systemd unit instead'],
  shutdown_script: ['dropped', 'not run: call it from a systemd unit instead'],
  lvs_id: ['dropped', 'alert mails include the node name'],
};

/** Import outcomes of the keywords in a `vrrp_instance` or `vrrp_sync_group`. */
export const INSTANCE_OUTCOMES: Readonly<Record<string, Outcome>> = {
  state: ['dropped', 'sets only the initial state; priorities decide placement, as in keepalived'],
  virtual_router_id: ELECTION,
  advert_int: DETECTION,
  down_timer_adverts: DETECTION,
  version: ELECTION,
  authentication: ['changed', 'links are always encrypted, and each node has its own key'],
  auth_hmac: ['changed', 'links are always encrypted, and each node has its own key'],
  auth_type: ['changed', 'links are always encrypted, and each node has its own key'],
  auth_pass: ['changed', 'links are always encrypted, and each node has its own key'],
  unicast_peer: MEMBERS,
  unicast_src_ip: MEMBERS,
  mcast_src_ip: MEMBERS,
  use_vmac: VIRTUAL_MAC,
  use_vmac_addr: VIRTUAL_MAC,
  vmac_xmit_base: VIRTUAL_MAC,
  use_ipvlan: VIRTUAL_MAC,
  track_bfd: ['dropped', 'BFD is not supported; heartbeats monitor every cluster link'],
  accept: ['kept', 'the node that holds the virtual IP accepts packets for it'],
  no_accept: ['dropped', 'the node that holds the virtual IP always accepts packets for it'],
  dont_track_primary: ['dropped', 'ocf:holdfast:addresses monitors the link state of its interface'],
  global_tracking: ['dropped', 'deprecated: move checks with a weight to the vrrp_sync_group'],
  sync_group_tracking_weight: ['changed', 'the weights of all members add up for the whole group'],
  promote_secondaries: ['changed', 'always applied: removing an address never removes another'],
  native_ipv6: ELECTION,
  notify_deleted: ['dropped', 'a deleted resource is stopped like any other'],
  notify_master_rx_lower_pri: ELECTION,
  notify_priority_changes: ELECTION,
  smtp_alert: MAIL,
  debug: DAEMON,
};

/** Maps deprecated and commonly misspelled keywords to the current ones. */
const ALIASES: Readonly<Record<string, string>> = {
  vrrp_track_file: 'track_file',
  vrrp_track_process: 'track_process',
  lvs_sched: 'lb_algo',
  lvs_method: 'lb_kind',
  nb_get_retry: 'retry',
  lvs_sync_daemon_inteface: 'lvs_sync_daemon_interface',
};

export function keywordOf(word: string): string {
  return Object.hasOwn(ALIASES, word) ? (ALIASES[word] ?? word) : word;
}

/** Returns a keyword's import outcome from the table, or else by its prefix, or else as an unknown keyword. */
export function lookUpOutcome(table: Readonly<Record<string, Outcome>>, keyword: string): Outcome {
  if (Object.hasOwn(table, keyword)) return table[keyword] as Outcome;
  if (/notify_fifo/.test(keyword))
    return ['dropped', 'no FIFO is written: use a notify script or an alert instead'];
  if (/garp|^gna_/.test(keyword)) return ANNOUNCED;
  if (/^(lvs_|checker_)/.test(keyword)) return IPVS;
  if (
    /^(vrrp_|unicast_|mcast_|bfd_|strict|skip_check|lower_prio|higher_prio|check_unicast|track_src)/.test(
      keyword,
    )
  )
    return ELECTION;
  if (
    /^(process_|smtp_alert|dbus|snmp|enable_|reload_|use_|no_|tmp_|max_|umask|rs_|json|random)/.test(keyword)
  )
    return DAEMON;
  return ['dropped', 'unknown keyword: invalid in keepalived, or not known to the importer'];
}
