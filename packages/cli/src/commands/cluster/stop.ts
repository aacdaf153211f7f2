import { withEverythingStopped, withoutNode } from '@holdfast/admin';
import { Flags } from '@oclif/core';
import { waitForEnd } from '../../cluster/wait-for-end.ts';
import { PlannedCommand } from '../../command/planned-command.ts';

/** Longer than any reasonable sum of stop timeouts. The daemons exit on their own. Milliseconds. */
const LONGEST_MS = 3_600_000;

/** `holdfast cluster stop`. */
export class ClusterStop extends PlannedCommand {
  static override summary =
    'Move resources away from this machine and end its daemon; with --all, stop the cluster.';
  static override flags = {
    all: Flags.boolean({ description: 'stop every resource and every member', default: false }),
    within: Flags.integer({ description: 'seconds resources have to move away', default: 60, min: 1 }),
    wait: Flags.boolean({
      description: 'with --all: wait until the daemon of this machine has ended',
      default: true,
      allowNo: true,
    }),
  };

  override async run(): Promise<unknown> {
    const { flags } = await this.parse(ClusterStop);
    const client = this.client(flags);
    const { answeredBy, resources } = await client.status();
    const kept = resources.filter(({ managed, blocked, nodes }) => !managed && !blocked && nodes.length > 0);
    if (!flags.all) await this.tellWithout(flags, answeredBy, 'left');
    const goesOn = await this.mayGoOn(flags, (now) =>
      flags.all ? withEverythingStopped(now) : withoutNode(now, answeredBy),
    );
    if (!goesOn) return undefined;
    if (flags.all) {
      const answer = await client.stopAll();
      this.say('every resource stops, then every member ends');
      if (!flags.wait) return answer;
      const end = await waitForEnd(client, { withinMs: LONGEST_MS, say: (line) => this.say(line) });
      const goOn = kept.map(({ id }) => id).join(', ');
      if (end.cutOff)
        this.error('this node lost contact with the cluster before it had stopped: check the other nodes', {
          exit: 1,
        });
      if (end.ended)
        this.say(
          goOn ? `the cluster has stopped; not managed, and running on: ${goOn}` : 'the cluster has stopped',
        );
      else this.error(`still there: ${[...end.members, ...end.active].join(', ')}`, { exit: 1 });
      return end;
    }
    const answer = await client.leave({ timeoutMs: flags.within * 1000 });
    this.say('resources move away, then the daemon ends');
    return answer;
  }
}
