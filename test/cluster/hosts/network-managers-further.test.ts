// @module-tag soak
// @module-tag exclusive

import { testNetworkManager } from './network-manager-suite.ts';

testNetworkManager({
  name: 'NetworkManager',
  program: '/usr/sbin/NetworkManager',
  takeOver: (ipv4: string, ipv6: string) => `
      printf '[keyfile]\\nunmanaged-devices=*,except:interface-name:eth2\\n[device]\\nmanaged=1\\n' \\
        > /etc/NetworkManager/conf.d/clients.conf
      systemctl start NetworkManager
      nmcli connection add type ethernet con-name clients ifname eth2 \\
        ipv4.method manual ipv4.addresses ${ipv4} ipv6.method manual ipv6.addresses ${ipv6}
      nmcli connection up clients`,
  routine: [
    'nmcli general reload && nmcli connection reload',
    'systemctl restart NetworkManager && nm-online -s',
    'nmcli device reapply eth2',
    'nmcli connection up clients',
  ],
});
