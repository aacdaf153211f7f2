import { runAddressAgent } from '../../shared/addresses/address-program.ts';
import { addresses } from './addresses.ts';

await runAddressAgent(addresses, { OCF_RESKEY_addresses: '127.0.0.2; ::2 dev lo' });
