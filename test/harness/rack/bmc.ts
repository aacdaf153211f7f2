import type { ChildProcess } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../timing.ts';
import { addressOf, type Switch } from './switch.ts';

export const FENCE_IPMILAN = '/usr/sbin/fence_ipmilan';

const RELAY = join(import.meta.dirname, 'ipmi_relay.py');
const SIMULATOR_PORT = '624';

/** `ipmi_sim` calls this script with `get power` or `set power 0|1`. Orders go to descriptor 3. */
const CHASSIS = `case "$1 $2" in
'get power') cat power ;;
'set power') echo "$3" >&3 ;;
esac`;

const START = 'cd "$0" && exec ipmi_sim -n -c lan.conf -f commands -s . 3>&1 > output';

const COMMANDS = `mc_setbmc 0x20
mc_add 0x20 0 no-device-sdrs 1 1 1 0x9f 1 1
mc_enable 0x20
`;

/** Returns the reason why the hosts cannot have BMCs here, or undefined. */
export function bmcSkipReason(): string | undefined {
  const missing = ['/usr/bin/ipmi_sim', '/usr/bin/ipmitool', FENCE_IPMILAN].find((each) => !existsSync(each));
  return missing && `${missing} is missing`;
}

/** Returns the parameters of `fence_ipmilan` for the BMC of a host. `index` starts at 1. */
export function bmcParameters(index: number) {
  return { ip: addressOf('public', 200 + index), username: 'admin', password: 'secret', lanplus: '1' };
}

/** The management controller of a host: OpenIPMI's simulator, with an address of its own on the public network. */
export class Bmc {
  /** If true, the BMC accepts the order to power on, but the host stays off. */
  hasDeadMainboard = false;
  readonly #directory: string;
  readonly #processes: ChildProcess[] = [];
  #isOn = false;

  constructor(directory: string) {
    this.#directory = directory;
    mkdirSync(directory);
    this.isOn = false;
  }

  /** The power state that the BMC reports. */
  get isOn(): boolean {
    return this.#isOn;
  }
  set isOn(isOn: boolean) {
    this.#isOn = isOn;
    renameSync(this.#write('power.new', `power:${Number(isOn)}\n`), join(this.#directory, 'power'));
  }

  /** Like a real BMC, it acknowledges an order before `execute` has carried it out. */
  async start(network: Switch, index: number, execute: (action: 'off' | 'on') => void): Promise<void> {
    const { ip, username, password } = bmcParameters(index);
    this.#write('chassis', CHASSIS);
    this.#write('commands', COMMANDS);
    this.#write(
      'lan.conf',
      `name "bmc"
set_working_mc 0x20
startlan 1
  addr ${ip} ${SIMULATOR_PORT}
  priv_limit admin
  guid ${String(index).padStart(32, '0')}
endlan
chassis_control "sh chassis"
user 2 true "${username}" "${password}" admin 60 md5
`,
    );
    await network.run('ip', 'address', 'add', `${ip}/24`, 'dev', 'public');
    this.#processes.push(
      network.followClient('sh', ['-c', START, this.#directory], (on) => execute(on === '1' ? 'on' : 'off')),
      network.spawnInteractive('/usr/bin/python3', '-S', RELAY, ip, SIMULATOR_PORT),
    );
    await until(
      'both ports of the BMC',
      30_000,
      async () => (await network.run('ss', '-Hlnu', 'src', ip)).trim().split('\n').length === 2,
    );
  }

  stop(): void {
    for (const each of this.#processes) each.kill('SIGKILL');
  }

  #write(name: string, content: string): string {
    const file = join(this.#directory, name);
    writeFileSync(file, content);
    return file;
  }
}
