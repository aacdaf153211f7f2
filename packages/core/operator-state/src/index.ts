/** @holdfast/operator-state: see README.md. */

export { AuditTrail, auditOf, authorOf } from './audit-trail.ts';
export { DashboardCredentials, MAX_TOKENS } from './dashboard-credentials.ts';
export { DrainLock, type DrainSnapshot } from './drain-lock.ts';
export { dueEvent, nextDrain } from './drain-machine.ts';
