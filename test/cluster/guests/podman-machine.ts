import { existsSync } from 'node:fs';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { addressOf } from '../../harness/rack/switch.ts';

/** The registry, which runs on the first host. */
export const REGISTRY = `${addressOf('public', 1)}:5000`;

const PROGRAMS = [
  '/usr/bin/podman',
  '/usr/bin/crun',
  '/usr/bin/docker-registry',
  '/bin/busybox',
  '/usr/sbin/nft',
  '/usr/lib/ocf/resource.d/heartbeat/podman',
];

/** Gives a host its own podman settings and storage, without cgroups, overlays or shared locks. $1 the registry. */
const EQUIP = `set -e
mount -t tmpfs tmpfs /etc/containers
mount -t tmpfs tmpfs /dev/shm
# crun refuses a mixture of both versions of cgroups, even if it uses none.
mount -t cgroup2 cgroup2 /sys/fs/cgroup
cd /etc/containers
printf '[storage]\\ndriver="vfs"\\ngraphroot="/srv/containers"\\nrunroot="/run/containers"\\n' > storage.conf
printf '[containers]\\ncgroups="disabled"\\ndefault_ulimits=[]\\nlog_driver="k8s-file"\\n' > containers.conf
printf '[engine]\\ncgroup_manager="cgroupfs"\\nevents_logger="none"\\nruntime="crun"\\n' >> containers.conf
printf '[[registry]]\\nlocation="%s"\\ninsecure=true\\n' "$1" > registries.conf
echo '{"default":[{"type":"insecureAcceptAnything"}]}' > policy.json`;

/** $1 the address of the registry. */
const START_REGISTRY = `set -e
printf 'version: 0.1\\nstorage: {filesystem: {rootdirectory: /srv/registry}}\\nhttp: {addr: "%s"}\\n' "$1" > /srv/registry.yml
setsid --fork docker-registry serve /srv/registry.yml > /srv/registry.log 2>&1 < /dev/null`;

/** Builds a web server from a static busybox, and leaves it only in the registry. $1 image, $2 port, $3 page. */
const PUBLISH = `set -e
root=$(mktemp -d -p /srv)
mkdir "$root/bin" "$root/www"
cp /bin/busybox "$root/bin/busybox"
ln -s busybox "$root/bin/true"
ln -s busybox "$root/bin/httpd"
echo "$3" > "$root/www/index.html"
tar -C "$root" -cf "$root.tar" .
podman import --quiet --change "CMD [\\"/bin/httpd\\",\\"-f\\",\\"-p\\",\\"$2\\",\\"-h\\",\\"/www\\"]" \\
  --change 'STOPSIGNAL SIGKILL' "$root.tar" "$1"
podman push --quiet "$1"
podman rmi "$1"`;

/** Returns why containers cannot run on the hosts, or undefined if they can. */
export function podmanSkipReason(): string | undefined {
  const missing = PROGRAMS.filter((path) => !existsSync(path));
  return missing.length === 0 ? undefined : `${missing.join(', ')} must be installed`;
}

/** Prepares a host for podman. Call it after each power-on. */
export async function equipWithPodman(machine: Machine): Promise<void> {
  await machine.script(EQUIP, 'equip', REGISTRY);
}

/** Starts the registry, which ends with its host. */
export async function startRegistry(machine: Machine): Promise<void> {
  await machine.script(START_REGISTRY, 'registry', REGISTRY);
}

/** Publishes the image of a web server that responds with the image's short name. */
export async function publishImage(machine: Machine, name: string, port: number): Promise<void> {
  await machine.script(PUBLISH, 'publish', `${REGISTRY}/${name}`, String(port), name);
}
