/** @holdfast/availability: runs the resources that prefer availability while no leader can. See README.md. */

export { LocalFailover } from './local-failover.ts';
