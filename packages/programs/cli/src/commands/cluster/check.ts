import { fetchConfiguration, withoutNode } from '@holdfast/admin';
import { ConfigurationFacts, HoldfastError, namedAgents } from '@holdfast/model';
import { formatTable } from '@holdfast/text';
import { Flags } from '@oclif/core';
import { checkChangedDefaults } from '../../cluster/check-changed-defaults.ts';
import { checkCluster } from '../../cluster/check-cluster.ts';
import { checkFenceKinds } from '../../cluster/check-fence-kinds.ts';
import { checkSbdTimeouts } from '../../cluster/check-sbd.ts';
import { checkScriptUsers, isUpgradeAhead } from '../../cluster/check-script-users.ts';
import { checkFenceTimeouts } from '../../cluster/check-timing.ts';
import type { Finding } from '../../cluster/finding.ts';
import { type FencingTestResult, testFencing } from '../../cluster/try-fencing.ts';
import { PreviewableCommand } from '../../command/previewable-command.ts';

/** Time for every node to run the metadata action of all configured agents. */
const AGENTS_TIMEOUT_MS = 60_000;

const MARKS: Readonly<Record<Finding['level'], string>> = {
  good: 'ok',
  advice: 'advice',
  problem: 'PROBLEM',
};

interface CheckResult {
  readonly findings: readonly Finding[];
  readonly trial?: FencingTestResult;
}

export class ClusterCheck extends PreviewableCommand {
  static override summary = 'Check nodes, links, clocks, versions, agents, fencing, watchdogs and alerts.';
  static override description =
    'Prints how to fix each problem. Exits with 1 if there is a problem, and with 0 if there is only advice. ' +
    'While a node runs the previous release, it also lists what the upgrade changes for this cluster.';
  static override examples = [
    '<%= config.bin %> cluster check',
    '<%= config.bin %> cluster check --fence n3',
  ];
  static override flags = {
    fence: Flags.string({
      description: 'First test fencing by resetting NODE; its resources move to other nodes',
      helpValue: 'NODE',
    }),
  };

  override async run(): Promise<CheckResult | undefined> {
    const { flags } = await this.parse(ClusterCheck);
    const client = this.client(flags);
    const { fence: node } = flags;
    let trial: FencingTestResult | undefined;
    if (node !== undefined) {
      const reboots = { kind: 'fence', subject: node, to: 'reboot', hurts: true } as const;
      if (!(await this.previewOrConfirm(flags, (now) => withoutNode(now, node), [reboots]))) return undefined;
      trial = await testFencing(client, node, (line) => this.printLines(line));
      this.printLines(
        `fencing of ${node} works: the node rejoined after ${Math.round(trial.backAfterMs / 1000)} s`,
        '',
      );
    }
    const status = await client.status();
    // Without quorum there is no leader to return the configuration, but the other checks must still run.
    const configuration = status.quorate ? (await fetchConfiguration(client)).configuration : undefined;
    const agents = configuration ? [...namedAgents(configuration).keys()] : [];
    const machines = await client.machines(agents, { secrets: true }).catch((error: unknown) => {
      // A user who may not read the whole configuration still gets the other checks.
      if (error instanceof HoldfastError && error.code === 'ACCESS_DENIED') return client.machines(agents);
      throw error;
    });
    const facts = configuration && new ConfigurationFacts(configuration);
    const settings = facts && {
      alerts: configuration.alerts.length,
      hasWatchdogTimeout: facts.value('fencing-watchdog-timeout') > 0,
      watchdogKind: facts.value('fencing-watchdog'),
    };
    // The agents run only now, because their load would disturb the comparison of the clocks.
    const checked = agents.length > 0 && {
      agents: await client.checkAgents(agents, { timeoutMs: AGENTS_TIMEOUT_MS }),
    };
    const findings = checkCluster({ status, machines, ...checked, ...settings });
    const hosts = status.nodes.flatMap(({ name, witness }) => (witness ? [] : name));
    if (configuration)
      findings.push(...checkFenceKinds(configuration, hosts), ...(await checkSbdTimeouts(configuration)));
    const versions = machines.machines.map(({ version }) => version);
    if (configuration && isUpgradeAhead(versions))
      findings.push(...checkScriptUsers(configuration), ...checkChangedDefaults(configuration, hosts));
    if (trial && configuration) findings.push(...checkFenceTimeouts(trial, configuration));
    for (const finding of findings) this.#printFinding(finding);
    if (findings.some(({ level }) => level === 'problem')) process.exitCode = 1;
    return trial ? { findings, trial } : { findings };
  }

  #printFinding({ level, subject, text, action }: Finding): void {
    // The subject `members` is a JSON value, so it cannot be renamed at its source.
    const label = subject === 'members' ? 'nodes' : subject;
    const rows = [[MARKS[level], label, text], ...(action === undefined ? [] : [['', '', `-> ${action}`]])];
    this.printLines(...formatTable(rows, { gap: 1, widths: [8, 8] }));
  }
}
