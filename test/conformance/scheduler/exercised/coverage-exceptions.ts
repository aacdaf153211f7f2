const GONE = 'gone since 3.0; `older-settings.test.ts` of the engine has it';

/** The features that no recorded case or generated cluster exercises, each with the reason. */
export const COVERAGE_EXCEPTIONS: Readonly<Record<string, string>> = {
  'option remove-after-stop': GONE,
  lifetime: GONE,
  'bundle > rkt': 'gone since 3.0; read like `docker`',
  master: 'gone since 3.0; read as a promotable clone',
  'meta move-back-after': 'ours alone; `failback-delay.test.ts` of the engine has it',
  'node type=ping': 'of Heartbeat; no node of a cluster today, and left out',
  'rule id-ref': 'resolved before a rule is evaluated; `rules.test.ts` of the engine has it',
  'expression value-source=literal': 'the default, written out',
};
