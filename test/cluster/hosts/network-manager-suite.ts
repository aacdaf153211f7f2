import { existsSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { viewSince } from '../../harness/clients/client-view.ts';
import {
  installedMachinesSkipReason,
  SystemdCluster,
  type SystemdContainer,
} from '../../harness/containers/systemd-cluster.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { pause, scaled, until } from '../../harness/timing.ts';

const VIRTUAL_IPV6 = 'fd77::100';
/** The monitors are too rare to find a deleted address during a test. */
const CONFIGURATION = `primitive power stonith:fence_rack meta provides=power params socket=/mnt/shared/power.sock pcmk_host_list="m1 m2"
primitive vip ocf:holdfast:vip params ip=${VIRTUAL_IP} op monitor interval=5min
primitive vip6 ocf:holdfast:vip params ip=${VIRTUAL_IPV6} op monitor interval=5min
primitive web ocf:holdfast:service params command="echo >> /root/starts; exec sleep 9999" op monitor interval=10s
group shop vip vip6 web
location first shop 100: m1`;

interface Manager {
  readonly name: string;
  readonly program: string;
  /** Returns the commands with which it takes over eth2, the client network. */
  readonly takeOver: (ipv4: string, ipv6: string) => string;
  /** Its everyday commands, some of which delete foreign addresses. */
  readonly routine: readonly string[];
}

export function testNetworkManager({ name, program, takeOver, routine }: Manager): void {
  const reason = installedMachinesSkipReason() ?? (existsSync(program) ? undefined : `${program} is missing`);
  if (reason) console.warn(`virtual IPs under ${name}: skipped, ${reason}`);

  describe.skipIf(reason)(`virtual IPs on an interface of ${name}`, () => {
    const cluster = new SystemdCluster(['m1', 'm2']);
    const [m1, m2] = cluster.machines as [SystemdContainer, SystemdContainer];
    const hasBoth = async (machine: SystemdContainer) => {
      const addresses = await machine.type('ip -o address show dev eth2 -tentative');
      return [VIRTUAL_IP, VIRTUAL_IPV6].every((each) => addresses.includes(` ${each}/`));
    };
    const settled = () => m1.type('holdfast status --wait idle');
    const setCable = (state: string) => cluster.network.run('ip', 'link', 'set', 'm1-public', state);

    beforeAll(async () => {
      await cluster.open();
      await Promise.all(
        [m1, m2].map((machine, at) =>
          machine.type(`set -e; ${takeOver(`${addressOf('public', at + 1)}/24`, `fd77::${at + 1}/64`)}`),
        ),
      );
      const init = `holdfast cluster init --address ${addressOf('link0', 1)} --detection-timeout 5s`;
      const [join] = /^holdfast cluster join \S+$/m.exec(await m1.type(init))!;
      await m2.type(`${join} --address ${addressOf('link0', 2)}`);
      await m1.type(`cat > shop.crm << 'END'\n${CONFIGURATION}\nEND\nholdfast configure load shop.crm --yes`);
      await m1.type('holdfast status --wait web@m1');
      await settled();
    });

    afterAll(() => cluster.close());

    afterEach(async (context) => {
      if (context.task.result?.state === 'fail')
        console.error(await m1.type('ip address; holdfast status --all; holdfast history').catch(String));
    });

    test('survive its routine without a restart of their group', async () => {
      const observer = cluster.observe();
      const beganMs = Date.now();
      for (const command of routine) {
        await m1.type(command);
        // The manager acts after its command has returned.
        await pause(2000);
        await until(`the addresses after "${command}"`, 5000, () => hasBoth(m1));
      }
      await settled();
      expect(await m1.type('wc -l < starts')).toBe('1\n');
      expect(JSON.parse(await m1.type('holdfast status --json')).failures).toEqual([]);
      const { servedBy, awayMs } = viewSince(observer, beganMs);
      expect(servedBy).toEqual(['m1']);
      expect(awayMs).toBeLessThan(scaled(2000));
      expect(await m1.type('holdfast history --resource vip')).toContain('has been restored');
      observer.stop();
    });

    test('move when the cable is pulled, and return with the link', async () => {
      await setCable('down');
      await until('the move', 70_000, () => hasBoth(m2));
      // NetworkManager removes the host's own addresses 6 s after the loss of the carrier.
      await until("the loss of the host's address", 20_000, () =>
        m1.type('! ip -4 address show eth2 | grep inet'),
      );
      await setCable('up');
      await until('the return', 30_000, () => hasBoth(m1));
      expect(await hasBoth(m2)).toBe(false);
      expect(cluster.power.executed).toEqual([]);
    });
  });
}
