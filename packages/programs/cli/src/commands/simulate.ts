import { type ProposedChange, readSimulationInput } from '@holdfast/admin';
import { HoldfastError, parseTime } from '@holdfast/model';
import { formatExplanation } from '@holdfast/policy-engine';
import { computePreview, previewLines, simulationToJson } from '@holdfast/what-if';
import { Args, type Config, Flags } from '@oclif/core';
import { HoldfastCommand } from '../command/holdfast-command.ts';
import { runBatch } from '../simulate/run-batch.ts';
import { runSimulation } from '../simulate/run-simulation.ts';

const many = (helpValue: string, description: string) =>
  Flags.string({ helpValue, description, multiple: true, default: [] });

export class Simulate extends HoldfastCommand {
  static override summary = 'Simulate what the cluster would do, based on its current state or on a file.';
  static override description =
    'The simulator applies the events that you specify, computes the transition and simulates its actions. It never ' +
    'changes the cluster. Without FILE, it starts from the current state of the cluster.\n\n' +
    'If FILE contains crmsh statements, they are merged into the current state, and the command shows their ' +
    'effects. The file is simulated on its own if no daemon responds, or if you pass --node-up, --node-down, ' +
    '--node-fail or --save-input.';
  static override examples = [
    '<%= config.bin %> simulate --node-down n1',
    '<%= config.bin %> simulate web.crm',
    '<%= config.bin %> simulate cib.xml --scores --svg graph.svg',
    '<%= config.bin %> simulate cib.xml --explain web',
    '<%= config.bin %> simulate --transition 3.12 --scores',
    '<%= config.bin %> simulate --batch xml --out results',
  ];
  static override args = {
    file: Args.string({
      description: 'File with CIB XML or crmsh statements, or "-" for standard input',
    }),
  };
  static override flags = {
    scores: Flags.boolean({ char: 's', description: 'Show placement scores', default: false }),
    utilization: Flags.boolean({ description: 'Show node capacities and their utilization', default: false }),
    attributes: Flags.boolean({ description: 'Show node attributes', default: false }),
    failures: Flags.boolean({ description: 'Show fail counts and failed operations', default: false }),
    explain: many(
      'RESOURCE',
      'Explain the placement of this resource: its scores, their sources, rejected nodes and blockers',
    ),
    quiet: Flags.boolean({ char: 'q', description: 'Show only the scores', default: false }),
    time: Flags.string({
      helpValue: 'TIME',
      char: 't',
      description: 'Date and time to simulate, in ISO 8601 format',
    }),
    quorum: Flags.string({
      description: 'Simulate that the cluster has quorum (true) or does not (false)',
      options: ['true', 'false'],
    }),
    watchdog: Flags.string({
      description: 'Simulate that a watchdog is active (true) or is not (false)',
      options: ['true', 'false'],
    }),
    'node-up': many('NODE', 'Simulate that the named node comes online'),
    'node-down': many('NODE', 'Simulate that the named node shuts down cleanly'),
    'node-fail': many('NODE', 'Simulate that the named node fails'),
    op: many(
      'RESULT',
      'Inject an operation result before the simulation, as RESOURCE_OPERATION_INTERVAL@NODE=RC ' +
        '(interval in milliseconds, RC an OCF exit code), such as web_monitor_10000@n1=7',
    ),
    'op-fail': many('RESULT', 'Make an operation fail during the simulation, in the same format as --op'),
    'ticket-grant': many('TICKET', 'Simulate granting this ticket'),
    'ticket-revoke': many('TICKET', 'Simulate revoking this ticket'),
    'ticket-standby': many('TICKET', 'Simulate putting this ticket in standby'),
    'ticket-activate': many('TICKET', 'Simulate taking this ticket out of standby'),
    'all-actions': Flags.boolean({
      description: 'Also draw actions that are not part of the transition',
      default: false,
    }),
    xml: Flags.boolean({ description: 'Output as XML, in the format of crm_simulate', default: false }),
    dot: Flags.string({
      helpValue: 'FILE',
      description: 'Write the transition graph to this file in Graphviz DOT format',
    }),
    svg: Flags.string({ helpValue: 'FILE', description: 'Write the transition graph to this file as SVG' }),
    graph: Flags.string({ helpValue: 'FILE', description: 'Write the transition graph to this file as XML' }),
    'save-input': Flags.string({
      helpValue: 'FILE',
      description: 'Write the CIB to this file after applying the events',
    }),
    'save-output': Flags.string({
      helpValue: 'FILE',
      description: 'Write the CIB to this file after the simulation',
    }),
    transition: Flags.string({
      helpValue: 'ID',
      description: 'Recompute this transition from its recorded input; "history" shows the IDs',
    }),
    live: Flags.boolean({
      description: 'Always merge FILE into the current state of the cluster, even if it is CIB XML',
      default: false,
    }),
    batch: Flags.string({
      helpValue: 'DIR',
      description: 'Run crm_simulate on every NAME.xml file in this directory',
    }),
    out: Flags.string({
      helpValue: 'DIR',
      description: 'Directory in which --batch writes NAME.summary, .exp, .scores and .dot',
    }),
  };

  #change: ProposedChange | undefined;

  /** Runs the command on the current state with an uncommitted change. */
  static preview(change: ProposedChange, argv: string[], config: Config): Promise<unknown> {
    const command = new Simulate(argv, config);
    command.#change = change;
    return command._run();
  }

  override async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Simulate);
    const nowSeconds = Math.floor(Date.now() / 1000);
    if (flags.time !== undefined && parseTime(flags.time, nowSeconds) === undefined) {
      const problem = `invalid --time "${flags.time}": expected an ISO 8601 time such as 2030-03-04T10:00:00`;
      throw new HoldfastError('USAGE', { problem });
    }
    if (flags.batch !== undefined) return this.#batch(flags.batch, flags.out, nowSeconds);
    const ownNodes = [...flags['node-up'], ...flags['node-down'], ...flags['node-fail']].length > 0;
    const merge = flags.live
      ? 'always'
      : ownNodes || flags['save-input'] !== undefined
        ? undefined
        : 'if-possible';
    const { transition } = flags;
    if (transition !== undefined && args.file !== undefined)
      throw new HoldfastError('USAGE', { problem: 'FILE and --transition cannot be used together' });
    const current = this.#change
      ? ({ kind: 'change', ...this.#change } as const)
      : ({ kind: 'live' } as const);
    const alone = transition === undefined ? current : ({ kind: 'kept', transition } as const);
    // These formats cannot say that a state is only assumed.
    const needsLeader = flags.xml || (flags['save-input'] ?? flags['save-output']) !== undefined;
    const { information, now, assumption } = await readSimulationInput(
      args.file === undefined ? alone : { kind: 'file', path: args.file, ...(merge ? { merge } : {}) },
      () => this.client(flags),
      needsLeader ? undefined : () => this.reader(flags),
    );
    const outcome = runSimulation(
      information,
      {
        input: { kind: 'live' },
        assumption,
        run: true,
        simulate: true,
        quiet: flags.quiet,
        scores: flags.scores || flags.quiet,
        utilization: flags.utilization,
        attributes: flags.attributes,
        failCounts: flags.failures,
        fancy: !flags.quiet,
        allActions: flags['all-actions'],
        now: flags.time,
        events: {
          quorum: flags.quorum,
          nodesUp: flags['node-up'],
          nodesDown: flags['node-down'],
          nodesFail: flags['node-fail'],
          operations: flags.op,
          ticketsGranted: flags['ticket-grant'],
          ticketsRevoked: flags['ticket-revoke'],
          ticketsStandby: flags['ticket-standby'],
          ticketsActivated: flags['ticket-activate'],
          watchdog: flags.watchdog,
        },
        failures: flags['op-fail'],
        save: {
          dot: flags.dot,
          svg: flags.svg,
          graph: flags.graph,
          input: flags['save-input'],
          output: flags['save-output'],
        },
      },
      nowSeconds,
    );
    if (assumption && flags.quiet) this.logToStderr(`warning: the scores assume that ${assumption}`);
    this.printLines((flags.xml ? outcome.xml('holdfast simulate') : outcome.text()).trimEnd());
    if (now && !flags.quiet && !flags.xml) {
      const lines = previewLines(computePreview(now, information));
      this.printLines('', `Effects of ${args.file ?? 'the changes'} on the running cluster:`);
      this.printLines(
        ...(lines.length > 0 ? lines : ['nothing would stop, start or move']).map((line) => `  * ${line}`),
      );
    }
    const wanted = flags.explain.length > 0 ? outcome.simulation.result.explanation : [];
    for (const each of wanted)
      if (flags.explain.includes(each.resource)) this.printLines(`\n${formatExplanation(each).trimEnd()}`);
    for (const each of outcome.errors) this.logToStderr(`error: ${each}`);
    return { ...simulationToJson(outcome.simulation), ...(assumption && { current: null, assumption }) };
  }

  #batch(folder: string, out: string | undefined, nowSeconds: number): unknown {
    if (out === undefined) throw new HoldfastError('USAGE', { problem: '--batch requires --out' });
    const result = runBatch({ folder, out, nowSeconds });
    for (const { name, problem } of result.failed) this.logToStderr(`${name}: ${problem}`);
    this.printLines(`${result.done} simulated, ${result.failed.length} failed`);
    if (result.failed.length > 0) process.exitCode = 1;
    return result;
  }
}
