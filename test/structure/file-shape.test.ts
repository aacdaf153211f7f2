import { describe, expect, it } from 'vitest';
import { sourceFiles } from './source-files.ts';

const LONGEST_LINE = 120;

const DIRECTORIES = ['packages', 'resource-agents', 'test', 'examples'];

describe('the shape of files', () => {
  const files = sourceFiles(...DIRECTORIES);

  it(`no line without a string literal is longer than ${LONGEST_LINE} characters`, () => {
    const long = files.flatMap((file) =>
      file.lines
        .map((line, index) => ({ line, index }))
        .filter(({ line }) => line.length > LONGEST_LINE && !/['"`]/.test(line))
        .map(({ line, index }) => `${file.path}:${index + 1} has ${line.length}`),
    );
    expect(long).toEqual([]);
  });

  it('file names are kebab-case and not generic', () => {
    const wrong = files
      .map((file) => file.path)
      .filter((path) => /(^|\/)(utils?|helpers?|misc|common)(\/|\.)/.test(path) || /[A-Z_ ]/.test(path));
    expect(wrong).toEqual([]);
  });

  it('packages have no default exports', () => {
    const wrong = files.filter(
      (file) =>
        file.path.startsWith('packages/') && /\/src\//.test(file.path) && /^export default /m.test(file.text),
    );
    expect(
      wrong
        .map((file) => file.path)
        .filter((path) => !path.startsWith('packages/programs/cli/src/commands/')),
    ).toEqual([]);
  });

  it('no type check is suppressed and no marker of unfinished work is left', () => {
    const pattern = /@ts-(ignore|nocheck|expect-error)|\bas any\b|\b(TODO|FIXME|XXX)\b/;
    const wrong = files
      .filter((file) => !file.path.startsWith('test/structure/'))
      .flatMap((file) =>
        file.lines.flatMap((line, index) =>
          pattern.test(line) ? [`${file.path}:${index + 1} ${line.trim()}`] : [],
        ),
      );
    expect(wrong).toEqual([]);
  });
});
