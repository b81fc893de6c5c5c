<domain type='qemu' id='1'>
  <name>web1</name>
  <uuid>6d1f0c52-0000-4000-8000-000000000001</uuid>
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
