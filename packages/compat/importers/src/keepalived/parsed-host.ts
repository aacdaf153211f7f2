import type { ReportOutcome } from './line-outcomes.ts';
import type { KeepalivedStatement } from './parse-keepalived.ts';
import type { KeepalivedHost } from './read-lines.ts';
import type { ScriptDefaults } from './script-command.ts';

export interface ParsedHost {
  readonly name: string;
  readonly statements: readonly KeepalivedStatement[];
  readonly defaults: ScriptDefaults;
  /** Returns the preference for the host's next routing rule that has none. */
  readonly nextRulePreference: () => number;
  readonly readScript: KeepalivedHost['readScript'];
  /** Reports a line that the reader must see before all others. */
  readonly reportFirst: ReportOutcome;
}
