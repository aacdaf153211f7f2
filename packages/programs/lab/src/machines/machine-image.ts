import { statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { addressOf } from './virtual-switch.ts';

export interface ImageOptions {
  /** The cluster's directory, which contains each daemon's configuration. */
  readonly directory: string;
  /** Root of the installation. */
  readonly root: string;
  readonly names: readonly string[];
  /** The command line of the demo web server. */
  readonly hello: readonly string[];
}

/** Source of a demo web server that responds with its name and `index.html`. Arguments: port, name. */
const HELLO = `import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
const [port, name = hostname()] = process.argv.slice(2);
const read = () => { try { return readFileSync('index.html', 'utf8'); } catch { return ''; } };
createServer((_, response) => response.end(name + ' answers\\n' + read())).listen(port);
`;

/** Writes the demo web server, which containers run as the unit `hello@PORT`. Returns its command line. */
export function writeHello(directory: string): string[] {
  const file = join(directory, 'hello.mjs');
  writeFileSync(file, HELLO);
  return [process.execPath, file];
}

/** Returns a script that turns this host's system into an image that starts the Holdfast daemon at boot. */
export function machineImage({ directory, root, names, hello }: ImageOptions): string {
  const path = `${dirname(process.execPath)}:/usr/sbin:/usr/bin:/sbin:/bin`;
  const hosts = names.map((name, at) => `${addressOf('link0', at + 1)} ${name}\n`);
  const daemon = join(root, 'packages/daemon/dist/bundle/holdfastd');
  const units = '/etc/systemd/system';
  return `
# No DNS server is reachable, and waiting for one would block services.
rm -f /etc/resolv.conf
: > /etc/resolv.conf
put() { mkdir -p "\${1%/*}"; cat > "$1"; }
put /etc/hosts << 'END'
127.0.0.1 localhost
${hosts.join('')}END
put ${units}/hello@.service << 'END'
[Service]
Type=exec
WorkingDirectory=-/srv/files
ExecStart=${hello.join(' ')} %i
END
put ${units}/holdfastd.service << 'END'
[Service]
Environment=PATH=${path}
ExecStartPre=ln -sf ${directory}/%H/holdfast.sock /run/holdfast/holdfast.sock
ExecStart=${daemon} --config ${directory}/%H/holdfast.json
RuntimeDirectory=holdfast
StateDirectory=holdfast
Restart=on-failure
KillMode=process
OOMPolicy=continue
TasksMax=infinity
END
mkdir -p ${units}/multi-user.target.wants
ln -s ../holdfastd.service ${units}/multi-user.target.wants/
ln -sf ${join(root, 'packages/cli/dist/bundle/holdfast')} /usr/local/bin/holdfast`;
}

/** Returns the host directories to bind-mount, because the overlay includes only the root file system. */
export function neededDirectories({ directory, root }: ImageOptions): string[] {
  const base = statSync('/').dev;
  const isElsewhere = (directory: string): boolean =>
    statSync(directory).dev !== base || /^\/(?:tmp|run|dev)\//.test(directory);
  const elsewhere = [root, dirname(process.execPath)].filter(isElsewhere);
  return [...elsewhere, directory];
}
