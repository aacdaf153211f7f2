import type { Bundle, Clone, Group, Primitive } from '@holdfast/model';
import { attributes, primitive } from './small-cluster.ts';

export function clone(id: string, child: Primitive | Group, meta: Record<string, string> = {}): Clone {
  return { kind: 'clone', id, meta: attributes(meta), params: [], child };
}

export function group(id: string, ...members: readonly string[]): Group {
  return { kind: 'group', id, meta: [], params: [], members: members.map((member) => primitive(member)) };
}

/** @param container attributes of the container, such as `replicas` */
export function bundle(
  id: string,
  child: Primitive,
  container: Record<string, string>,
  meta: Record<string, string> = {},
): Bundle {
  return {
    kind: 'bundle',
    id,
    meta: attributes(meta),
    params: [],
    container: { runtime: 'podman', attributes: { image: 'x', ...container } },
    network: { attributes: { 'control-port': '3121' }, portMappings: [] },
    storage: [],
    child,
  };
}
