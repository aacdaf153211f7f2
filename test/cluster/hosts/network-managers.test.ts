// @module-tag soak
// @module-tag exclusive

import { testNetworkManager } from './network-manager-suite.ts';

testNetworkManager({
  name: 'systemd-networkd',
  program: '/lib/systemd/systemd-networkd',
  takeOver: (ipv4: string, ipv6: string) => `
      printf '[Match]\\nName=eth2\\n[Network]\\nAddress=${ipv4}\\nAddress=${ipv6}\\nIPv6AcceptRA=no\\n' \\
        > /etc/systemd/network/clients.network
      ip -4 address flush eth2
      systemctl start dbus systemd-networkd && /lib/systemd/systemd-networkd-wait-online -i eth2 --timeout 30`,
  routine: [
    'networkctl reconfigure eth2',
    'echo "# edited" >> /etc/systemd/network/clients.network && networkctl reload',
    'systemctl restart systemd-networkd',
  ],
});
