# Setup for `holdfast dev --example hot-standby`.
address=10.77.2.100
unit=hello@80
active=address
ask='curl -sf -m 1 http://10.77.2.100/'
