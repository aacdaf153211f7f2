import { valueIn } from '@holdfast/admin';
import {
  alertSettings,
  type Configuration,
  compareVersions,
  type Primitive,
  primitivesOf,
} from '@holdfast/model';
import { type Finding, finding } from './finding.ts';

/** The first version that runs a check as the user of its service, and refuses root scripts that others can replace. */
const VERSION = '0.14.0';
const PROTECT =
  'on each node, make sure that only root can change a program that root runs, and its directories';

/** Returns true until the last node is upgraded. */
export function isUpgradeAhead(versions: readonly string[]): boolean {
  return versions.some((each) => compareVersions(each, VERSION) < 0);
}

/** Names the checks and scripts that the upgrade may stop from working. */
export function checkScriptUsers({ resources, templates, alerts }: Configuration): Finding[] {
  const findings: Finding[] = [];
  const add = (text: string, action: string) =>
    findings.push(finding('UPGRADE_AFFECTS_SCRIPT', text, action));
  for (const { id, template, ...own } of resources.flatMap(primitivesOf)) {
    const base = templates.find((each) => each.id === template);
    const { class: standard, provider, type }: Pick<Primitive, 'class' | 'provider' | 'type'> = base ?? own;
    const isUnit = standard === 'systemd' || standard === 'service';
    if (provider !== 'holdfast' && !isUnit) continue;
    const params = [...own.params, ...(base?.params ?? [])];
    const value = (name: string) => valueIn(params, name);
    const user = isUnit ? 'the user of its unit' : (value('user') ?? 'root');
    if ((isUnit || type === 'service') && user !== 'root' && value('ready_command') && !value('ready_user'))
      add(
        `from ${VERSION} on, the ready_command of ${id} runs as ${user} instead of root, and ${id} fails if it cannot`,
        `try the command as ${user}; if it needs root, set ready_user=root`,
      );
    const isRootCheck = (isUnit || user === 'root') && value('ready_command') && !value('ready_user');
    if (isRootCheck || (type === 'pool' && value('check') === 'command'))
      add(`from ${VERSION} on, ${id} fails if root would run a check that another user can replace`, PROTECT);
    const hasScript = params.some(({ pairs }) =>
      pairs.some(({ name = '' }) => /^(command$|notify)/.test(name)),
    );
    if ((type === 'track-script' || type === 'tracker') && hasScript && !value('secure'))
      add(
        `from ${VERSION} on, ${id} ignores a root script that another user can replace`,
        `${PROTECT}, or set secure=false`,
      );
  }
  for (const alert of alerts)
    if (alert.attributes.path?.startsWith('/') && !alertSettings(alert, undefined).meta.secure)
      add(
        `from ${VERSION} on, the alert ${alert.attributes.id} fails if another user can replace its program`,
        `${PROTECT}, or set meta secure=false`,
      );
  return findings;
}
