const PROGRAM = '^((sudo|exec|nohup) +)?([^ ]*/)?';
/** Signals such as 0 and HUP do not end the process. */
const ENDING_OPTIONS = '( +-(s +)?(2|9|15|(SIG)?(INT|TERM|KILL)|[fqwx]+))*';
const COMMANDS = [
  `(kill|killall|killproc|pkill)${ENDING_OPTIONS} +([^ -].*)?keepalived([^/_a-z-]|$)`,
  'systemctl( +-[^ ]+)* +(stop|kill|restart|disable +--now)( .*)? .?keepalived([^/_a-z-]|$)',
  '((service|rc-service|invoke-rc[.]d) +)?keepalived([.]service)? +(stop|restart)',
];

/**
 * Matches a simple shell command that ends keepalived. The import finds such commands in a script with it, and
 * `ocf:holdfast:track-script` intercepts them, so it must mean the same in JavaScript and as a POSIX expression.
 */
export const KEEPALIVED_STOP = `${PROGRAM}(${COMMANDS.join('|')})`;

/** Prefix of the private node attribute in which an `ocf:holdfast:tracker` lists its failing checks. */
export const FAILING_CHECKS_PREFIX = 'failing-checks-';
