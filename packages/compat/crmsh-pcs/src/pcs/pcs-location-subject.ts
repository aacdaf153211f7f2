import type { LocationConstraint } from '@holdfast/model';

/** The subject of a location constraint: a resource id or a pattern for ids. */
export type LocationSubject = Pick<LocationConstraint, 'resource' | 'pattern'>;

/** Parses `ID`, `%ID`, `resource%ID` or `regexp%PATTERN`. */
export function subjectOf(written: string): LocationSubject {
  const pattern = /^regexp%(.*)$/s.exec(written)?.[1];
  return pattern === undefined ? { resource: written.replace(/^(resource)?%/, '') } : { pattern };
}

/** Returns the subject in a form that is valid within a constraint id. */
export function idPart({ resource, pattern = '' }: LocationSubject): string {
  return resource ?? pattern.replace(/[^\w.-]/g, '');
}
