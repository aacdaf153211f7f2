import type { Annotated, AttributeBlock } from './attributes.ts';

interface ResourceBase extends Annotated {
  readonly id: string;
  readonly description?: string;
  readonly meta: readonly AttributeBlock[];
  readonly params: readonly AttributeBlock[];
}

/** An operation definition (`op`). */
export interface OperationDefinition extends Pick<Annotated, 'sectionOrder'> {
  readonly id?: string;
  readonly idRef?: string;
  readonly name?: string;
  /** Attributes as written: interval, timeout, role, on-fail, enabled, start-delay, interval-origin, ... */
  readonly attributes: Readonly<Record<string, string>>;
  readonly params: readonly AttributeBlock[];
  readonly meta: readonly AttributeBlock[];
}

/** The id or reference of an `operations` element, if it has one. */
export interface OperationsContainer {
  readonly id?: string;
  readonly idRef?: string;
}

/** One resource run by one agent (`primitive`). */
export interface Primitive extends ResourceBase {
  readonly kind: 'primitive';
  /** `ocf`, `systemd`, `service`, `lsb` or `stonith`; absent if inherited from `template`. */
  readonly class?: string;
  readonly provider?: string;
  readonly type?: string;
  /** Id of a resource template. */
  readonly template?: string;
  readonly utilization: readonly AttributeBlock[];
  readonly operations: readonly OperationDefinition[];
  readonly operationsContainer?: OperationsContainer;
}

/** A resource template (`template`): a definition shared by the primitives that refer to it. */
export interface Template extends Omit<Primitive, 'kind' | 'template'> {
  readonly kind: 'template';
}

/** Primitives that run on the same node and start in order (`group`). */
export interface Group extends ResourceBase {
  readonly kind: 'group';
  readonly members: readonly Primitive[];
}

/** A resource that runs as several instances (`clone`). */
export interface Clone extends ResourceBase {
  readonly kind: 'clone';
  /** Whether the clone was written with the deprecated `master` element, which implies `promotable=true`. */
  readonly legacyMaster?: boolean;
  readonly child: Primitive | Group;
}

/** A resource that runs in containers (`bundle`). */
export interface Bundle extends ResourceBase {
  readonly kind: 'bundle';
  readonly container: {
    readonly runtime: 'docker' | 'podman' | 'rkt';
    readonly attributes: Readonly<Record<string, string>>;
  };
  readonly network?: {
    readonly attributes: Readonly<Record<string, string>>;
    readonly portMappings: readonly Readonly<Record<string, string>>[];
  };
  readonly storage: readonly Readonly<Record<string, string>>[];
  readonly child?: Primitive;
}

export type Resource = Primitive | Group | Clone | Bundle;
