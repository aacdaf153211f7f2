import { onTestFinished } from 'vitest';
import { type Guest, guests, putFile } from '../harness/qemu/lab.ts';

const PORT = 7002;

/** The service sends its node's name over the control network, which stays connected when a cluster link is cut. */
const AGENT = `#!/bin/bash
pidfile=/run/beacon.pid
case $1 in
  start)
    setsid bash -c 'while :; do echo $HOSTNAME > /dev/udp/10.77.2.254/${PORT}; sleep 0.5; done' &> /dev/null < /dev/null &
    echo $! > $pidfile ;;
  stop) [ ! -e $pidfile ] || { kill $(< $pidfile); rm $pidfile; } ;;
  monitor) [ -e $pidfile ] || exit 7 ;;
  validate-all) ;;
  meta-data)
    echo '<?xml version="1.0"?><resource-agent name="beacon"><version>1.0</version><parameters/><actions>'
    printf '<action name="%s" timeout="20s"/>' start stop monitor meta-data
    echo '</actions></resource-agent>' ;;
  *) exit 3 ;;
esac
`;

/** The exclusive resource `beacon`, which prefers node2. */
export const BEACON = `primitive beacon ocf:lab:beacon
location beacon-on-node2 beacon 100: node2`;

export async function installBeacon(guests: readonly Guest[]): Promise<void> {
  await Promise.all(
    guests.map((guest) => putFile(guest, '/usr/lib/ocf/resource.d/lab/beacon', AGENT, '755')),
  );
}

/**
 * Listens to the beacon until the test finishes. The returned function lists the nodes from which it was received, in
 * order and without immediate repetitions. Two instances that ran at once make the names alternate.
 * @param onHeard is called with the names as they arrive
 */
export function watchBeacon(onHeard?: (names: string) => void): () => string[] {
  let received = '';
  const listener = guests.spawnClient('socat', '-u', `UDP4-RECV:${PORT}`, '-');
  listener.stdout?.on('data', (chunk) => {
    received += chunk;
    onHeard?.(String(chunk));
  });
  onTestFinished(() => void listener.kill());
  return () => {
    const names = received.split('\n').slice(0, -1);
    return names.filter((name, index) => name !== names[index - 1]);
  };
}
