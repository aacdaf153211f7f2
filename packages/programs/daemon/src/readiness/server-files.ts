import { basename } from 'node:path';

export const MYSQL_FILES = ['/etc/mysql/my.cnf', '/etc/mysql/*.d/*.cnf', '/etc/my.cnf', '/etc/my.cnf.d'];
export const BIND_FILES = ['/etc/bind/named.conf*', '/etc/named.conf'];

const BY_PROGRAM: Readonly<Record<string, (args: readonly string[]) => readonly string[]>> = {
  mariadbd: () => MYSQL_FILES,
  mysqld: () => MYSQL_FILES,
  named: () => BIND_FILES,
  prometheus: () => ['/etc/prometheus/prometheus.yml'],
  smbd: () => ['/etc/samba/smb.conf'],
  sshd: () => ['/etc/ssh/sshd_config', '/etc/ssh/sshd_config.d'],
  postmulti: () => ['/etc/postfix/*.cf'],
  'avahi-daemon': () => ['/etc/avahi/avahi-daemon.conf'],
  pg_ctlcluster: (args) => {
    const [, version, name] = /(?:^| )(\d+(?:\.\d)?)[- ](\S+) start/.exec(args.join(' ')) ?? [];
    return version === undefined ? [] : [`/etc/postgresql/${version}/${name}`];
  },
};

/** Whether the configuration files of a program are known, and need not be guessed. */
export function hasKnownFiles(program: string): boolean {
  return Object.hasOwn(BY_PROGRAM, basename(program));
}

/** Returns the patterns of the configuration files that a server's command may read. */
export function serverFilesOf([program = '', ...args]: readonly string[]): string[] {
  const name = basename(program);
  const usual = [`/etc/${name}.conf`, `/etc/${name}d.conf`, `/etc/${name}/*.conf`];
  return [
    ...(hasKnownFiles(program) ? (BY_PROGRAM[name]?.(args) ?? []) : usual),
    ...args.flatMap((each) => /(?:^|=)(\/etc\/[\w./@+-]+)$/.exec(each)?.[1] ?? []),
  ];
}
