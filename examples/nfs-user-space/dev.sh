# Setup for `holdfast dev --example nfs-user-space`: the client lists a directory without mounting it.
needs='mkfs.ext4 ganesha.nfsd nfs-ls'
disk=64
device=/dev/shared-disk
address=10.77.2.100
active=ganesha-address
ask='timeout 2 nfs-ls "nfs://10.77.2.100/export?version=4" | grep -q asked'

prepare() {
  [ "$1" = 1 ] || return 0
  mkfs.ext4 -q "$device"
  mount "$device" /mnt
  mkdir /mnt/export /mnt/clients
  touch /mnt/export/asked
  cat > /mnt/ganesha.conf << 'END'
NFS_Core_Param { Protocols = 4; Enable_NLM = false; Enable_RQUOTA = false; Enable_UDP = false; }
NFSv4 { Lease_Lifetime = 10; Grace_Period = 15; RecoveryBackend = fs; RecoveryRoot = /srv/nfs/clients; }
Export { Export_Id = 1; Path = /srv/nfs/export; Pseudo = /export; FSAL { Name = VFS; }
         Client { Clients = 10.77.2.0/24; Access_Type = RW; } }
END
  umount /mnt
}
