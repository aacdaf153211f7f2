// Generates man pages from the commands' help: one per command, and an overview.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { ROOT } from './setup.mjs';

/** Returns the visible commands and flags from the oclif manifest, sorted by id. */
export function readCommands() {
  const { commands } = JSON.parse(readFileSync(join(ROOT, 'packages/cli/oclif.manifest.json'), 'utf8'));
  return Object.values(commands)
    .filter(({ hidden }) => !hidden)
    .map((command) => ({
      ...command,
      flags: Object.fromEntries(Object.entries(command.flags ?? {}).filter(([, { hidden }]) => !hidden)),
    }))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** Writes the man pages to usr/share/man in the package tree. */
export function writeManual(tree, version) {
  const commands = readCommands();
  const write = (page, text) => {
    const path = join(tree, `usr/share/man/man${page.at(-1)}/${page}.gz`);
    mkdirSync(dirname(path), { recursive: true });
    // `gzipSync` writes no timestamp, which keeps the package reproducible.
    writeFileSync(path, gzipSync(text, { level: 9 }));
  };
  write('holdfast.1', overview(commands, version));
  for (const command of commands) write(`${pageOf(command)}.1`, commandPage(command, version));
  write('crm.1', '.so man1/holdfast-crm.1\n');
  write('pcs.1', '.so man1/holdfast-pcs.1\n');
  const usage = execFileSync(join(ROOT, 'packages/daemon/dist/bundle/holdfastd'), ['--help'], {
    encoding: 'utf8',
  });
  write('holdfastd.8', daemonPage(usage, version));
}

function overview(commands, version) {
  const list = commands.map(
    (command) => `.TP\n.BR ${roff(pageOf(command))} (1)\n${roff(command.summary ?? '')}\n`,
  );
  return `${title('HOLDFAST', 1, version)}.SH NAME
holdfast \\- manage a high-availability cluster
.SH SYNOPSIS
.B holdfast
.I COMMAND
[\\fIOPTION\\fR]...
.SH COMMANDS
${list.join('')}.SH OPTIONS
These options apply to all commands.
${optionsText(globalFlags(commands))}${ENDING}`;
}

function commandPage(command, version) {
  const { id, summary = '', description, usage, args = {}, flags = {}, examples = [] } = command;
  const words = id.replaceAll(':', ' ');
  const shown = Object.entries(args).map(([name, { required }]) =>
    required ? name.toUpperCase() : `[${name.toUpperCase()}]`,
  );
  const own = Object.values(flags).filter(({ helpGroup }) => helpGroup !== 'GLOBAL');
  const meanings = Object.entries(args).map(
    ([name, each]) => `.TP\n.I ${roff(name.toUpperCase())}\n${roff(each.description ?? '')}\n`,
  );
  const sections = [
    ['DESCRIPTION', `${roff([summary, description].filter(Boolean).join(' '))}\n${meanings.join('')}`],
    ['OPTIONS', optionsText(own)],
    ['EXAMPLES', examples.length > 0 ? `.nf\n${examples.map(exampleText).map(roff).join('\n')}\n.fi\n` : ''],
  ];
  return `${title(pageOf(command).toUpperCase(), 1, version)}.SH NAME
${roff(pageOf(command))} \\- ${roff(summary.replace(/\.$/, ''))}
.SH SYNOPSIS
.B holdfast ${roff(usage ?? [words, ...shown].join(' '))}
${sections.map(([name, text]) => (text === '' ? '' : `.SH ${name}\n${text}`)).join('')}${ENDING}`;
}

function daemonPage(usage, version) {
  return `${title('HOLDFASTD', 8, version)}.SH NAME
holdfastd \\- the Holdfast cluster daemon
.SH DESCRIPTION
.nf
${roff(usage.trim())}
.fi
${ENDING}`;
}

const ENDING = `.SH FILES
/etc/holdfast/holdfast.json, /usr/share/doc/holdfast/index.md
.SH SEE ALSO
.BR holdfast (1),
.BR holdfastd (8)
`;

function title(name, section, version) {
  return `.TH ${name} ${section} "" "holdfast ${version}"\n`;
}

function pageOf({ id }) {
  return `holdfast-${id.replaceAll(':', '-')}`;
}

function globalFlags(commands) {
  const flags = commands.flatMap((command) => Object.values(command.flags ?? {}));
  return [
    ...new Map(
      flags.filter(({ helpGroup }) => helpGroup === 'GLOBAL').map((each) => [each.name, each]),
    ).values(),
  ];
}

function optionsText(flags) {
  return flags
    .map(({ name, char, type, default: standard, description = '', helpValue, allowNo }) => {
      const value = type === 'option' ? ` \\fI${roff(helpValue ?? name.toUpperCase())}\\fR` : '';
      const short = char ? `\\fB\\-${char}\\fR, ` : '';
      const ending =
        standard === undefined || standard === false || standard === true ? '' : ` [${standard}]`;
      return `.TP\n${short}\\fB${roff(`--${allowNo ? '[no-]' : ''}${name}`)}\\fR${value}\n${roff(description + ending)}\n`;
    })
    .join('');
}

function exampleText(example) {
  const text = typeof example === 'string' ? example : example.command;
  return text.replaceAll('<%= config.bin %>', 'holdfast');
}

/** Escapes text for troff. */
function roff(text) {
  return text
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replace(/^([.'])/gm, '\\&$1');
}
