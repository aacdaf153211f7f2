import type { Outcome } from '../import-result.ts';

const ELECTION: Outcome = [
  'dropped',
  'belongs to VRRP: who holds an address is decided by a majority of the members',
];
const ANNOUNCED: Outcome = ['dropped', 'ocf:holdfast:vip announces an address when it comes (arp_count)'];
const MEMBERS: Outcome = ['dropped', 'members know each other from holdfast cluster join'];
const VIRTUAL_MAC: Outcome = [
  'dropped',
  'the address answers with the hardware address of its machine, and is announced',
];
const DAEMON: Outcome = ['dropped', 'is about the process of keepalived'];
/** The import outcome of mail settings. */
export const MAIL: Outcome = ['kept', 'is in the alert for mail'];
/** The import outcome of mail settings if keepalived would not have sent any mail. */
export const NO_MAIL: Outcome = [
  'dropped',
  'no mail was sent: that takes both notification_email and smtp_alert',
];
const FIXED: Outcome = [
  'dropped',
  'is the same on this machine all the time: have its network configuration do it',
];
const IPVS: Outcome = ['dropped', 'is about IPVS: the kernel balances by a table of nftables here'];
const SCRIPT_CHECK: Outcome = ['dropped', 'who may change a script is up to its owner and mode'];

/** Import outcomes of top-level blocks that are not translated. */
export const TOP_LEVEL_OUTCOMES: Readonly<Record<string, Outcome>> = {
  virtual_server: ['dropped', 'it has no address'],
  virtual_server_group: ['dropped', 'no virtual_server uses it'],
  SSL: ['dropped', 'checks of a pool show no certificate'],
  static_ipaddress: FIXED,
  static_routes: FIXED,
  static_rules: FIXED,
  linkbeat_interfaces: ['dropped', 'ocf:holdfast:vip watches the link of its interface'],
  linkbeat_use_polling: ['dropped', 'ocf:holdfast:vip watches the link of its interface'],
  interface_up_down_delays: ['dropped', 'an interface counts as down once a monitor finds it so'],
  track_file: ['dropped', 'set an attribute instead (holdfast node attribute), and a location rule on it'],
  bfd_instance: ['dropped', 'there is no BFD; every link is watched by heartbeats'],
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
  smtp_connect_timeout: ['dropped', 'an alert has 30 s (timeout)'],
  smtp_helo_name: ['dropped', 'the alert for mail needs none'],
  router_id: ['dropped', 'mails name the member'],
  lvs_id: ['dropped', 'mails name the member'],
  script_user: ['kept', 'is "user" of checks and scripts'],
  enable_script_security: SCRIPT_CHECK,
};

/** Import outcomes of the keywords in a `vrrp_instance` or `vrrp_sync_group`. */
export const INSTANCE_OUTCOMES: Readonly<Record<string, Outcome>> = {
  state: ['dropped', 'only says who begins; priorities decide here too'],
  interface: ['kept', 'is "nic" of the address'],
  virtual_router_id: ELECTION,
  advert_int: ['dropped', 'detectionTimeoutMs in holdfast.json is the time after which a machine is lost'],
  down_timer_adverts: [
    'dropped',
    'detectionTimeoutMs in holdfast.json is the time after which a machine is lost',
  ],
  version: ELECTION,
  authentication: ['changed', 'links are always encrypted, and each member has a key of its own'],
  auth_type: ['changed', 'links are always encrypted, and each member has a key of its own'],
  auth_pass: ['changed', 'links are always encrypted, and each member has a key of its own'],
  unicast_peer: MEMBERS,
  unicast_src_ip: MEMBERS,
  mcast_src_ip: MEMBERS,
  use_vmac: VIRTUAL_MAC,
  use_vmac_addr: VIRTUAL_MAC,
  vmac_xmit_base: VIRTUAL_MAC,
  use_ipvlan: VIRTUAL_MAC,
  virtual_rules: [
    'dropped',
    'no agent sets routing rules: have a rule for the address in the network configuration',
  ],
  track_file: ['dropped', 'set an attribute instead (holdfast node attribute), and a location rule on it'],
  track_bfd: ['dropped', 'there is no BFD; every link is watched by heartbeats'],
  preempt: ['kept', 'the address moves back to the machine with the highest priority'],
  accept: ['kept', 'this is so'],
  no_accept: ['dropped', 'the machine that holds the address answers for it'],
  dont_track_primary: ['dropped', 'ocf:holdfast:vip watches the link of its interface'],
  global_tracking: ['kept', 'checks count for the whole group'],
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
  'no-preempt': 'nopreempt',
  no_preempt: 'nopreempt',
};

/** Returns the canonical spelling of a keyword. */
export function keywordOf(word: string): string {
  return Object.hasOwn(ALIASES, word) ? (ALIASES[word] ?? word) : word;
}

/** Returns a keyword's import outcome from the table, or else by its prefix, or else as an unknown keyword. */
export function lookUpOutcome(table: Readonly<Record<string, Outcome>>, keyword: string): Outcome {
  if (Object.hasOwn(table, keyword)) return table[keyword] as Outcome;
  if (/garp|^gna_/.test(keyword)) return ANNOUNCED;
  if (/^(lvs_|checker_)/.test(keyword)) return IPVS;
  if (
    /^(vrrp_|unicast_|mcast_|bfd_|strict|skip_check|lower_prio|higher_prio|check_unicast|track_src)/.test(
      keyword,
    )
  )
    return ELECTION;
  if (
    /^(process_|smtp_alert|dbus|snmp|enable_|reload_|notify_fifo|use_|no_|tmp_|max_|umask|rs_|json|random)/.test(
      keyword,
    )
  )
    return DAEMON;
  return ['dropped', 'keepalived has no such keyword, or one that is unknown here'];
}
