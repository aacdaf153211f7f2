import { chownSync, readFileSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import {
  decodeText,
  formatCib,
  isXml,
  parseCib,
  printConfiguration,
  readConfiguration,
} from '@holdfast/formats';
import {
  type ClusterInformation,
  HoldfastError,
  type RevisionedConfiguration,
  revisionedConfiguration,
} from '@holdfast/model';

/** Schemas that can say all that ours says, in the words of the present; older ones lack the names of roles. */
const ABLE_SCHEMA = /^(pacemaker-(3\.([7-9]|1\d)|[4-9]\.\d+)|none)$/;
/** Every Pacemaker that knows these names has this one. */
const OLDEST_ABLE = 'pacemaker-3.7';

/** Content of pipes by their paths, since it can be read once: `CIB_file=<(cibadmin -Q) crm_mon`. */
const PIPED = new Map<string, string>();

/** Content of a file, with a number that is another one when the file has changed. */
export interface CibFileContent {
  readonly information: ClusterInformation;
  readonly state: RevisionedConfiguration;
}

/**
 * A CIB as XML, or a text of statements, that commands work on in place of a cluster. It is read for every question, so
 * that others may write it meanwhile.
 */
export class CibFile {
  readonly path: string;

  constructor(path: string) {
    this.path = path;
  }

  /** A CIB has the state of the cluster, too; statements only what is configured. */
  get holdsState(): boolean {
    return isXml(this.#text());
  }

  /** @throws HoldfastError FILE_UNREADABLE, TEXT_ENCODING, or what is wrong with the text */
  read(): CibFileContent {
    const text = this.#text();
    const information = isXml(text) ? this.#document(text) : this.#statements(text);
    // 0 stands for an object that is not there.
    const version = Math.max(1, crc32(text));
    return { information, state: revisionedConfiguration(information.configuration, version) };
  }

  /** Writes it in the form it has, whole or not at all. @throws HoldfastError FILE_UNWRITABLE */
  write(information: ClusterInformation): void {
    const text = this.#text();
    const { header } = information;
    const epoch = String(Number(header['epoch'] ?? '0') + 1);
    const next = isXml(text)
      ? formatCib({ ...information, header: { ...header, epoch, num_updates: '0' } })
      : printConfiguration(information.configuration);
    try {
      const path = realpathSync(this.path);
      const { mode, uid, gid } = statSync(path);
      const beside = `${path}.${process.pid}.new`;
      try {
        writeFileSync(beside, next, { mode: mode & 0o777, flush: true });
        // Only root may give a file away, and only root may have to.
        if (process.geteuid?.() === 0) chownSync(beside, uid, gid);
        renameSync(beside, path);
      } finally {
        rmSync(beside, { force: true });
      }
    } catch (error) {
      const problem = String((error as NodeJS.ErrnoException).code);
      throw new HoldfastError('FILE_UNWRITABLE', { path: this.path, problem });
    }
  }

  #text(): string {
    const known = PIPED.get(this.path);
    if (known !== undefined) return known;
    let bytes: Buffer;
    try {
      bytes = readFileSync(this.path);
    } catch {
      throw new HoldfastError('FILE_UNREADABLE', { path: this.path });
    }
    const text = decodeText(bytes, this.path);
    if (!statSync(this.path).isFile()) PIPED.set(this.path, text);
    return text;
  }

  /** The schema stays the one that the file names where it can, so that the programs that read it go on reading it. */
  #document(text: string): ClusterInformation {
    const information = parseCib(text, { source: this.path, keepsRules: true });
    const named = /<cib\b[^>]*?\svalidate-with\s*=\s*["']([^"']*)["']/.exec(text)?.[1] ?? '';
    const schema = ABLE_SCHEMA.test(named) ? named : OLDEST_ABLE;
    return { ...information, header: { ...information.header, 'validate-with': schema } };
  }

  #statements(text: string): ClusterInformation {
    const configuration = readConfiguration(text, { source: this.path });
    return { header: { 'have-quorum': '1' }, configuration, status: { nodes: [], tickets: [] } };
  }
}
