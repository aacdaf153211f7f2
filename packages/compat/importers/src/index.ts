/** @holdfast/importers: converts Pacemaker, Corosync and keepalived configurations. See README.md. */
export {
  type ForeignFile,
  formatImportNotes,
  type ImportResult,
  type NodeAttribute,
} from './import-result.ts';
export { importKeepalived } from './keepalived/import-keepalived.ts';
export type { KeepalivedHost } from './keepalived/read-lines.ts';
export { importPacemaker } from './pacemaker/import-pacemaker.ts';
