/** @holdfast/health-checks: see README.md. */

export { BalancerListener } from './balancer-listener.ts';
export { viewOfServices } from './service-view.ts';
