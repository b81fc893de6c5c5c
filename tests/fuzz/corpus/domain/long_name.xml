<domain type='qemu' id='1'>
  <name>web1</name>
  <uuid>6d1f0c52-0000-4000-8000-000000000001</uuid>
  <metadata>
    <other xmlns='urn:other'><name>x</name></other>
    <kar:ports xmlns:kar='urn:kar:libvirt:1'>
      <kar:port name='database-primary-frontend' vale='fast' type='vhost-user' user='a&#39;b' guest_server='true'/>
      <kar:port name='vm.2' switch='lan' vlan='10' trunk='20,30-40' mtu='1400' multi_queue='true'/>
    </kar:ports>
  </metadata>
  <memory unit='KiB'>196608</memory>
  <os>
    <type arch='x86_64' machine='pc-q35-7.2'>hvm</type>
  </os>
  <devices>
  </devices>
  <seclabel type='dynamic' model='dac' relabel='yes'>
    <label>+65534:+65534</label>
    <imagelabel>+65534:+65534</imagelabel>
  </seclabel>
</domain>
