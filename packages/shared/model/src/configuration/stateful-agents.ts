import type { Primitive } from './resource.ts';

interface Kind {
  readonly what: string;
  /** The OCF agents of any provider, as a pattern of their whole names. */
  readonly agents: RegExp;
  /** The names of systemd units and init scripts, without an instance name and `.service`. */
  readonly units: RegExp;
}

function oneOf(...lines: readonly string[]): RegExp {
  return new RegExp(`^(?:${lines.join(' ').replaceAll(' ', '|')})$`, 'i');
}

const STORAGE = 'a filesystem or storage';

const KINDS: readonly Kind[] = [
  {
    what: STORAGE,
    agents: oneOf(
      'filesystem data-directory lvm.* clvm vdo-vol evms.* drbd zfs .*raid1? crypt iscsi.* aoetarget nvmet-.*',
      'exportfs nfsserver nfsnotify ctdb smb-share dlm controld o2cb sfex sg_persist mpathpersist linuxscsi',
      'scsi2reservation openstack-cinder-volume gcp-pd-move',
    ),
    units: oneOf(
      '.*\\.(?:mount|automount|swap) drbd.* lvm.* zfs.* mdadm.* mdmonitor systemd-cryptsetup (?:open-)?iscsid?',
      'tgtd? target targetclid rtslib-fb-targetctl nfs(?:-kernel)?-server nfs nfs-ganesha smbd? samba ctdb dlm',
      'o2cb ocfs2 glusterd ceph-(?:osd|mon|mds)',
    ),
  },
  {
    what: 'a database or another server that stores data',
    agents: oneOf(
      'postgres pgsql pgsqlms mariadb mysql galera mongodb redis db2 oracle oraasm sybase.* sap.* ids mssql.*',
      'rabbitmq.* slapd edir88 minio etcd dovecot jira sphinxsearchdaemon zabbixserver',
    ),
    units: oneOf(
      'postgres(?:ql)?(?:-?[\\d.]+)? patroni mariadbd? mysqld? mongod mongodb (?:redis|valkey|keydb)(?:-server|_\\d+)?',
      'rabbitmq-server etcd slapd dirsrv minio dovecot elasticsearch opensearch cassandra couchdb influx(?:d|db)',
      'clickhouse-server mssql-server oracle.* kafka zookeeper neo4j cockroach(?:db)? firebird[\\d.]*',
    ),
  },
  {
    what: 'a virtual machine or system container',
    agents: oneOf('virtualdomain xen vmware lxc manageve'),
    units: oneOf('libvirt-guests xendomains lxc systemd-nspawn'),
  },
];

/**
 * Describes what an agent manages if two instances are known to damage data. Only the name is judged, so undefined
 * does not prove that a service is stateless.
 */
export function statefulKind({ class: standard = '', type = '' }: Primitive): string | undefined {
  if (standard.toLowerCase() === 'ocf') return KINDS.find(({ agents }) => agents.test(type))?.what;
  const unit = type.replace(/\.(?:service|socket)$/, '').replace(/@.*/, '');
  return KINDS.find(({ units }) => units.test(unit))?.what;
}

/** Whether an agent is known to manage a file system or a storage device. */
export function isStorage(primitive: Primitive): boolean {
  return statefulKind(primitive) === STORAGE;
}
