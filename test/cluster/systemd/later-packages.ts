/**
 * Returns a command that packs installed packages and their scripts as a later version, and has apt install them.
 * @param change runs in the root directory of the first package
 */
export function upgradeCommand(packages: readonly string[], change = 'true'): string {
  const unpack = (name: string) => `mkdir -p /root/new/${name}/DEBIAN && cd /root/new/${name}
    dpkg -L ${name} | grep '^/' | tar -cf - --no-recursion --ignore-failed-read -T - 2> /dev/null | tar -xf -
    for part in preinst postinst prerm postrm config templates conffiles triggers; do
      [ ! -e /var/lib/dpkg/info/${name}.$part ] || cp /var/lib/dpkg/info/${name}.$part DEBIAN/$part
    done
    dpkg -s ${name} | sed '/^Status:/d; /^Conffiles:/d; /^ \\//d; s/^Version:.*/&+1/' > DEBIAN/control`;
  return `${packages.map(unpack).join('\n')}
    cd /root/new/${packages[0]} && ${change}
    cd /root/new && for each in *; do dpkg-deb -Znone -b $each $each.deb && rm -rf $each; done
    rm -f /usr/sbin/policy-rc.d
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends /root/new/*.deb && rm -r /root/new`;
}
