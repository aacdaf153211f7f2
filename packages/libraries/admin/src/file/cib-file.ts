import { statSync } from 'node:fs';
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
  cibHeader,
  entitiesOf,
  entityKey,
  HoldfastError,
  type RevisionedConfiguration,
  revisionedConfiguration,
} from '@holdfast/model';
import { readFileBytes } from '../configuration/read-input.ts';
import { writePrivateFile } from './private-output.ts';

/** Matches the schemas that can express everything Holdfast writes. Older ones lack the current role names. */
const SUPPORTED_SCHEMA = /^(pacemaker-(3\.([7-9]|1\d)|[4-9]\.\d+)|none)$/;
/** The oldest supported schema. It ships with every Pacemaker that knows the current role names. */
const OLDEST_SUPPORTED_SCHEMA = 'pacemaker-3.7';

/** Cached content of pipes, by path. A pipe can be read only once: `CIB_file=<(cibadmin -Q) crm_mon`. */
const PIPE_CACHE = new Map<string, string>();

/** The parsed content of a CIB file, with a revision that changes whenever the file does. */
export interface CibFileContent {
  readonly information: ClusterInformation;
  readonly state: RevisionedConfiguration;
}

/**
 * A file of CIB XML or crmsh statements that commands use in place of a cluster. It is read again for every request, so
 * other processes may change it in between.
 */
export class CibFile {
  readonly path: string;

  constructor(path: string) {
    this.path = path;
  }

  /** Whether the file can store cluster status. CIB XML can; statements hold only the configuration. */
  get holdsState(): boolean {
    return isXml(this.#text());
  }

  /** @throws HoldfastError FILE_UNREADABLE, TEXT_ENCODING, or a parse error */
  read(): CibFileContent {
    const text = this.#text();
    const information = isXml(text) ? this.#parseXml(text) : this.#parseStatements(text);
    // The checksum serves as the revision, but 0 is reserved for objects that do not exist.
    const version = Math.max(1, crc32(text));
    const { configuration, header } = information;
    const revisions = entitiesOf(configuration).map((each) => [entityKey(each), version] as const);
    const epoch = /^\d{1,15}$/.test(header['epoch'] ?? '') ? Number(header['epoch']) : 1;
    return { information, state: revisionedConfiguration(configuration, epoch, revisions) };
  }

  /** Replaces the file atomically, keeping its format. @throws HoldfastError FILE_UNWRITABLE */
  write(information: ClusterInformation): void {
    const text = this.#text();
    const { header } = information;
    const epoch = String(Number(header['epoch'] ?? '0') + 1);
    const next = isXml(text)
      ? formatCib({ ...information, header: { ...header, epoch, num_updates: '0' } })
      : printConfiguration(information.configuration);
    if (PIPE_CACHE.has(this.path))
      throw new HoldfastError('FILE_UNWRITABLE', { path: this.path, problem: 'it is not a regular file' });
    writePrivateFile(this.path, next, { keepsOwner: true });
  }

  #text(): string {
    const known = PIPE_CACHE.get(this.path);
    if (known !== undefined) return known;
    let bytes: Buffer;
    try {
      bytes = readFileBytes(this.path);
    } catch (error) {
      if (error instanceof HoldfastError) throw error;
      throw new HoldfastError('FILE_UNREADABLE', { path: this.path });
    }
    const text = decodeText(bytes, this.path);
    if (!statSync(this.path).isFile()) PIPE_CACHE.set(this.path, text);
    return text;
  }

  /** Parses CIB XML. Keeps the declared schema where possible, so that other programs can still read the file. */
  #parseXml(text: string): ClusterInformation {
    const information = parseCib(text, { source: this.path, keepsRules: true });
    const named = /<cib\b[^>]*?\svalidate-with\s*=\s*["']([^"']*)["']/.exec(text)?.[1] ?? '';
    const schema = SUPPORTED_SCHEMA.test(named) ? named : OLDEST_SUPPORTED_SCHEMA;
    return { ...information, header: { ...information.header, 'validate-with': schema } };
  }

  #parseStatements(text: string): ClusterInformation {
    const configuration = readConfiguration(text, { source: this.path });
    return {
      header: { ...cibHeader(), 'have-quorum': '1' },
      configuration,
      status: { nodes: [], tickets: [] },
    };
  }
}
