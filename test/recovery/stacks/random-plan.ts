import type { SeededRandom } from '@holdfast/simulator';
import { SETUPS, type SetupName } from '../table.ts';
import type { LastingFault, Plan, Step, Target } from './plan.ts';
import { type DrawnConfiguration, drawConfiguration } from './random-configuration.ts';

const FAULTS: readonly LastingFault[] = [
  'unstartable',
  'unstartable',
  'broken-agent',
  'broken-agent',
  'cut-off',
  'cut-off',
  'dead',
];
/** A lost node needs a fence device to lose, and two other voters. */
const SETUPS_FOR_LOSS: readonly SetupName[] = [
  'three-devices',
  'three-devices',
  'three-devices',
  'two-witness',
];
const OTHER_SETUPS: readonly SetupName[] = ['two-devices', 'two-devices', 'three-devices', 'three-watchdogs'];

/** Draws a configuration, one lasting fault and two or three routine events. */
export function drawPlan(random: SeededRandom): Plan {
  const fault = random.pick(FAULTS);
  const losesNode = fault === 'cut-off' || fault === 'dead';
  const setup = random.pick(losesNode ? SETUPS_FOR_LOSS : OTHER_SETUPS);
  const nodes = Array.from({ length: SETUPS[setup].dataNodes }, (_, at) => `n${at + 1}`);
  const drawn = drawConfiguration(random, nodes);
  const target: Target = { service: drawService(random, drawn), place: drawPlace(random, fault) };
  const events = random.shuffled(drawEvents(random, drawn, losesNode)).slice(0, random.integer(2, 3));
  return {
    setup,
    statements: drawn.statements.join('\n'),
    steps: [{ kind: fault, ...target }, ...events.flat()],
  };
}

function drawService(random: SeededRandom, { focus, primitives }: DrawnConfiguration): string {
  return random.pick(random.chance(0.5) ? focus : primitives);
}

function drawPlace(random: SeededRandom, fault: LastingFault): Target['place'] {
  const odds = { unstartable: 0.2, 'broken-agent': 0.8, 'cut-off': 0.5, dead: 0.5 };
  return random.chance(odds[fault]) ? 'at' : 'beside';
}

/** Returns the events from which a seed chooses. Each is a short sequence of steps. */
function drawEvents(random: SeededRandom, drawn: DrawnConfiguration, losesNode: boolean): Step[][] {
  const service = () => drawService(random, drawn);
  const target = (): Target => ({ service: service(), place: random.chance(0.8) ? 'at' : 'beside' });
  const twice = (step: Step) => [step, step];
  const events: Step[][] = [
    [{ kind: 'crash', ...target() }],
    twice({ kind: 'crash', ...target() }),
    twice({ kind: 'crash', ...target() }),
    [{ kind: 'standby', ...target() }, { kind: 'online' }],
    [{ kind: 'standby', ...target() }, { kind: 'crash', ...target() }, { kind: 'online' }],
    [random.chance(0.5) ? { kind: 'add' } : { kind: 'add', needs: random.pick(drawn.resources) }],
    [{ kind: 'refresh', service: service() }],
    [random.chance(0.6) ? { kind: 'power-failure' } : { kind: 'late-storage', service: service() }],
  ];
  if (!losesNode) events.push([{ kind: 'power-loss', ...target() }, { kind: 'boot' }]);
  const expiry: Step[] = [{ kind: 'ticket-expiry' }, { kind: 'ticket-grant' }];
  return drawn.hasTicket ? [...events, expiry, expiry] : events;
}
