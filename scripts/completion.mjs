// Generates bash, zsh and fish completion for commands and flags from the oclif manifest.
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readCommands } from './manual.mjs';

/** @typedef {Map<string, Map<string, string>>} Completions */

/**
 * Writes the three completion files to their standard locations in the package tree.
 * @param {string} tree
 */
export function writeCompletion(tree) {
  const words = completionsByPath(readCommands());
  const files = {
    'usr/share/bash-completion/completions/holdfast': bash(words),
    'usr/share/zsh/vendor-completions/_holdfast': zsh(words),
    'usr/share/fish/vendor_completions.d/holdfast.fish': fish(words),
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(tree, path)), { recursive: true });
    writeFileSync(join(tree, path), text);
  }
  // With the `.bash` suffix these are loaded only if crmsh and pcs have not installed their own completion.
  for (const name of ['crm', 'pcs'])
    symlinkSync('holdfast', join(tree, `usr/share/bash-completion/completions/${name}.bash`));
}

/**
 * Completes names from the live cluster. The command line is passed on unchanged. For a word that contains colons, bash
 * expects only the part after the last one.
 */
const LIVE_BASH = `_holdfast_names() {
  local line=\${COMP_LINE:0:COMP_POINT}
  local typed=\${line##* }
  mapfile -t COMPREPLY < <(holdfast complete "$line" 2>/dev/null)
  COMPREPLY=("\${COMPREPLY[@]#"\${typed%"$2"}"}")
  [[ \${COMPREPLY[0]} == *= ]] && compopt -o nospace
}
`;

/**
 * Maps each command path, joined by spaces, to its subcommands and flags with their descriptions.
 * @param {ReturnType<typeof readCommands>} commands
 */
function completionsByPath(commands) {
  /** @type {Completions} */
  const places = new Map([['', new Map()]]);
  /** @param {string} place */
  const at = (place) => {
    const next = places.get(place) ?? new Map();
    places.set(place, next);
    return next;
  };
  for (const { id, summary = '', flags = {} } of commands) {
    const words = id.split(':');
    words.forEach((word, index) => {
      const before = at(words.slice(0, index).join(' '));
      if (index === words.length - 1) before.set(word, summary);
      else if (!before.has(word)) before.set(word, '');
    });
    for (const { name, description = '' } of Object.values(flags))
      at(words.join(' ')).set(`--${name}`, description);
  }
  return places;
}

/** Shell code that finds the longest known command path typed so far. The rest are its arguments. */
const FIND_COMMAND_PATH = `  local place= reached= word= behind=
  for word in $typed; do
    case $word in -*) continue ;; esac
    reached="\${place:+$place }$word"
    case "$reached" in
      %PLACES%) place=$reached ;;
      *) behind=1; break ;;
    esac
  done
`;

/** @param {Completions} words */
function findCommandPath(words) {
  const known = [...words.keys()].filter((place) => place !== '').map((place) => `'${place}'`);
  return FIND_COMMAND_PATH.replace('%PLACES%', known.join('|'));
}

/** @param {Completions} words */
function bash(words) {
  const cases = [...words].map(([place, next]) => `    '${place}') words='${[...next.keys()].join(' ')}' ;;`);
  return `# bash completion of holdfast(1)
${LIVE_BASH}_holdfast() {
  local typed="\${COMP_WORDS[*]:1:COMP_CWORD-1}" words=
${findCommandPath(words)}  case "$place" in
${cases.join('\n')}
  esac
  # Offer flags only after a dash.
  case "$2" in -*) COMPREPLY=($(compgen -W "$words" -- "$2")); return ;; esac
  words=$(printf '%s\\n' $words | grep -v '^-')
  [ -z "$behind" ] || words=
  COMPREPLY=()
  # Complete names after a command. After configure, a statement may also follow instead of a subcommand.
  if [ -z "$words" ] || [ "$place" = configure ]; then _holdfast_names "$@"; fi
  COMPREPLY+=($(compgen -W "$words" -- "$2"))
}
complete -o default -F _holdfast holdfast
complete -o default -F _holdfast_names crm pcs
`;
}

/** @param {Completions} words */
function zsh(words) {
  const quote = (/** @type {string} */ text) => `'${text.replaceAll("'", "'\\''")}'`;
  const entries = (/** @type {Map<string, string>} */ next) =>
    [...next].map(([word, meaning]) => quote(`${word}:${meaning.replaceAll(':', '\\:')}`)).join(' ');
  const cases = [...words].map(([place, next]) => `    '${place}') next=(${entries(next)}) ;;`);
  return `#compdef holdfast crm pcs
_holdfast() {
  local typed="\${words[2,CURRENT-1]}" current="\${words[CURRENT]}"
  local -a next
${findCommandPath(words).replace('in $typed', 'in ${=typed}')}  case "$place" in
${cases.join('\n')}
  esac
  [[ $current == -* ]] || next=(\${next:#-*})
  [[ $current == -* || -z $behind ]] || next=()
  # For crm and pcs, all completions come from holdfast complete.
  [[ \${words[1]:t} == holdfast ]] || next=()
  (( $#next )) && { _describe 'holdfast' next; [[ $place == configure && -z $behind ]] || return }
  local -a names=("\${(@f)$(holdfast complete "\${words[1,CURRENT]}" 2>/dev/null)}")
  [[ -n "$names" ]] || { _files; return }
  # Add no space after NAME=, because the value follows.
  local -a begun=(\${(M)names:#*=}) whole=(\${names:#*=})
  (( $#begun )) && compadd -S '' -a begun
  (( $#whole )) && compadd -a whole
}
_holdfast "$@"
`;
}

/** @param {Completions} words */
function fish(words) {
  const quote = (/** @type {string} */ text) => `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`;
  const lines = [...words].flatMap(([place, next]) =>
    [...next].map(([word, meaning]) => {
      const what = word.startsWith('--') ? `-l ${word.slice(2)}` : `-f -a ${word}`;
      return `complete -c holdfast -n ${quote(`__holdfast_at ${quote(place)}`)} ${what} -d ${quote(meaning)}`;
    }),
  );
  const known = [...words.keys()].filter((place) => place !== '').map(quote);
  return `# fish completion of holdfast(1)
function __holdfast_at
  set -l place ''
  for word in (commandline -opc)[2..]
    string match -q -- '-*' $word; and continue
    set -l next (string trim "$place $word")
    contains -- $next ${known.join(' ')}; or break
    set place $next
  end
  test "$place" = "$argv[1]"
end
${lines.join('\n')}
complete -c holdfast -f -a '(holdfast complete (commandline -cp) 2>/dev/null)'
complete -c crm -f -a '(holdfast complete (commandline -cp) 2>/dev/null)'
complete -c pcs -f -a '(holdfast complete (commandline -cp) 2>/dev/null)'
`;
}
