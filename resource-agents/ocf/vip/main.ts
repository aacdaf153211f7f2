import { runAddressAgent } from '../../shared/addresses/address-program.ts';
import { vip } from './vip.ts';

await runAddressAgent(vip, { OCF_RESKEY_ip: '127.0.0.2' });
