import { execFileSync, spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../../packages/programs/lab/src/free-address.ts';
import { OWN_PORT } from '../../harness/loopback/loopback-addresses.ts';
import { ROOT } from '../../harness/paths.ts';
import { until } from '../../harness/timing.ts';

const SSHD = '/usr/sbin/sshd';
const SSH = '/usr/bin/ssh';
export const HAS_SSHD = existsSync(SSHD) && existsSync(SSH);

/**
 * Starts an sshd on loopback with its own keys, and writes an `ssh` into `DIRECTORY/bin` that knows only these hosts:
 * `node`; `behind`, which is reached through `node`; `strict`, which forbids forwarding; and `stranger`, which has no
 * accepted key. Returns a function that stops the server.
 */
export async function startSshd(directory: string): Promise<() => void> {
  const at = (name: string): string => join(directory, name);
  mkdirSync(at('bin'), { recursive: true });
  for (const key of ['host', 'user', 'other'])
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', at(key)]);
  const port = await freePort(OWN_PORT + 2);
  const strictPort = await freePort(port + 1);
  const server = `ListenAddress 127.0.0.1:${port}
ListenAddress 127.0.0.1:${strictPort}
HostKey ${at('host')}
AuthorizedKeysFile ${at('user.pub')}
AuthenticationMethods publickey
PidFile none
StrictModes no
PermitUserRC no
SetEnv PATH=${ROOT}/packages/cli/dist/bundle:/usr/bin:/bin HOLDFAST_SOCKET=${at('none.sock')}
Match LocalPort ${strictPort}
  AllowStreamLocalForwarding no
`;
  const client = `Host strict
  Port ${strictPort}
Host behind
  ProxyJump node
  ForkAfterAuthentication yes
Host stranger
  IdentityFile ${at('other')}
Host * !stranger
  IdentityFile ${at('user')}
Host *
  HostName 127.0.0.1
  Port ${port}
  HostKeyAlias test
  UserKnownHostsFile ${at('known_hosts')}
  IdentityAgent none
  BatchMode yes
  KexAlgorithms curve25519-sha256
`;
  writeFileSync(at('sshd_config'), server);
  writeFileSync(at('ssh_config'), client);
  writeFileSync(at('known_hosts'), `test ${readFileSync(at('host.pub'), 'utf8')}`);
  // ssh finds the user's configuration through the passwd database, so HOME cannot redirect it.
  writeFileSync(at('bin/ssh'), `#!/bin/sh\nexec ${SSH} -F ${at('ssh_config')} "$@"\n`);
  chmodSync(at('bin/ssh'), 0o755);
  // As root, sshd needs this empty directory, which only its systemd unit creates.
  if (process.getuid?.() === 0) mkdirSync('/run/sshd', { recursive: true });
  const sshd = spawn(SSHD, ['-D', '-e', '-f', at('sshd_config')], { stdio: ['ignore', 'ignore', 'pipe'] });
  let log = '';
  sshd.stderr.on('data', (part) => {
    log += part;
  });
  await until('sshd', 10_000, () => {
    if (log.match(/Server listening/g)?.length === 2) return true;
    throw new Error(log);
  });
  return () => void sshd.kill();
}
