/** What `help` and the reference say about a statement or a command of the shell. */
export interface HelpEntry {
  readonly summary: string;
  readonly syntax: string;
  readonly example: string;
}

/** The statements of the configuration. Each example is valid after those before it. */
export const STATEMENT_HELP: Readonly<Record<string, HelpEntry>> = {
  primitive: {
    summary: 'Define a resource that one agent manages.',
    syntax:
      'primitive ID AGENT|@TEMPLATE [description=TEXT]\n  [params NAME=VALUE...]\n  [meta NAME=VALUE...]\n  [utilization NAME=INTEGER...]\n  [op ACTION [NAME=VALUE...]]...',
    example:
      'primitive web-ip ocf:holdfast:vip params ip=192.0.2.10 op monitor interval=10s\nprimitive web-server systemd:nginx op start timeout=60s',
  },
  monitor: {
    summary: 'Add a recurring monitor to a primitive.',
    syntax: 'monitor PRIMITIVE[:ROLE] INTERVAL[:TIMEOUT]',
    example: 'monitor web-server 10s:30s',
  },
  group: {
    summary: 'Run primitives on one node, and start them in order.',
    syntax: 'group ID PRIMITIVE... [params NAME=VALUE...] [meta NAME=VALUE...]',
    example: 'group web web-ip web-server',
  },
  clone: {
    summary: 'Run a primitive or group on several nodes.',
    syntax: 'clone ID PRIMITIVE|GROUP [params NAME=VALUE...] [meta NAME=VALUE...]',
    example: 'primitive cache systemd:memcached op monitor interval=10s\nclone caches cache meta clone-max=2',
  },
  bundle: {
    summary: 'Run replicas of a container.',
    syntax:
      'bundle ID podman|docker image=IMAGE [NAME=VALUE...]\n  [network [NAME=VALUE...] [port-mapping NAME=VALUE...]...]\n  [storage [storage-mapping NAME=VALUE...]...]\n  [meta NAME=VALUE...]',
    example: 'bundle api podman image=registry.example.org/api:1.4 replicas=3 network=host',
  },
  rsc_template: {
    summary: 'Define settings that several primitives share.',
    syntax: 'rsc_template ID AGENT [params ...] [meta ...] [utilization ...] [op ...]...',
    example:
      'rsc_template vm ocf:heartbeat:VirtualDomain op monitor interval=30s\nprimitive vm-mail @vm params config=/srv/vm/mail.xml',
  },
  tag: {
    summary: 'Give several resources one name.',
    syntax: 'tag ID RESOURCE...',
    example: 'tag shop web caches',
  },
  location: {
    summary: 'Make resources prefer or avoid nodes.',
    syntax:
      'location ID RESOURCES [role=ROLE] [resource-discovery=MODE] SCORE: NODE\nlocation ID RESOURCES [resource-discovery=MODE] RULE...',
    example: 'location web-prefers-n2 web 100: n2\nlocation web-in-rack-a web rule -inf: rack ne a',
  },
  colocation: {
    summary: 'Keep a resource with another one, or away from it.',
    syntax: 'colocation ID SCORE: DEPENDENT[:ROLE] TARGET[:ROLE] [node-attribute=NAME] [influence=BOOLEAN]',
    example: 'colocation web-with-cache inf: web caches',
  },
  order: {
    summary: 'Start resources in order, and stop them in reverse.',
    syntax: 'order ID [KIND:] FIRST[:ACTION] THEN[:ACTION] [symmetrical=BOOLEAN]',
    example: 'order cache-before-web Mandatory: caches web',
  },
  rsc_ticket: {
    summary: 'Run resources only while this site holds a ticket.',
    syntax: 'rsc_ticket ID TICKET: RESOURCE[:ROLE]... [loss-policy=POLICY]',
    example: 'rsc_ticket web-needs-site site: web loss-policy=stop',
  },
  node: {
    summary: 'Set the attributes and capacities of a node.',
    syntax: 'node NAME [attributes NAME=VALUE...] [utilization NAME=INTEGER...]',
    example: 'node n2 attributes rack=a utilization memory=32768',
  },
  property: {
    summary: 'Set cluster options.',
    syntax: 'property [ID:] NAME=VALUE...',
    example: 'property no-quorum-policy=stop',
  },
  rsc_defaults: {
    summary: 'Set meta attributes for all resources.',
    syntax: 'rsc_defaults [ID:] [RULE] NAME=VALUE...',
    example: 'rsc_defaults resource-stickiness=100',
  },
  op_defaults: {
    summary: 'Set attributes for all operations.',
    syntax: 'op_defaults [ID:] [RULE] NAME=VALUE...',
    example: 'op_defaults timeout=60s',
  },
  fencing_topology: {
    summary: 'Set the order in which fence devices are tried.',
    syntax: 'fencing_topology [NODE:] DEVICE[,DEVICE]... ...',
    example:
      'primitive ipmi stonith:fence_ipmilan params ip=192.0.2.101 pcmk_host_list=n1\nprimitive pdu stonith:fence_apc_snmp params ip=192.0.2.100 pcmk_host_map=n1:1\nfencing_topology n1: ipmi pdu',
  },
  alert: {
    summary: 'Send incidents or events to recipients.',
    syntax:
      'alert ID PROGRAM [attributes NAME=VALUE...] [meta NAME=VALUE...]\n  [select KIND...] [to RECIPIENT]...',
    example: 'alert prometheus alertmanager to http://alertmanager.example.com:9093',
  },
  role: {
    summary: 'Define a set of permissions.',
    syntax: 'role ID read|write|deny xpath:XPATH|ref:ID ...',
    example: 'role watcher read xpath:"/cib"',
  },
  acl_target: {
    summary: 'Give roles to a user.',
    syntax: 'acl_target USER ROLE...',
    example: 'acl_target alice watcher',
  },
  acl_group: {
    summary: 'Give roles to a group of users.',
    syntax: 'acl_group GROUP ROLE...',
    example: 'acl_group staff watcher',
  },
  xml: {
    summary: 'Define an object in CIB XML.',
    syntax: 'xml ELEMENT',
    example: 'xml <rsc_location id="web-avoids-n3" rsc="web" node="n3" score="-INFINITY"/>',
  },
};
