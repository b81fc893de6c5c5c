"""Adds the values of the fields for DHCP options to those of values.py."""
from check_options import BOOT_FIELDS
from values import Values


class OptionValues(Values):
    def servers(self, count: int) -> list[str]:
        return [f"192.0.2.{number}" for number in self.rng.sample(range(200, 250), count)]

    def overlay_ntp(self) -> list[str]:
        return self.servers(self.rng.randint(0 if self.get("ntp") else 1, 4))

    def overlay_boot_server(self) -> str | None:
        if self.get("boot_server") and self.chance(0.5):
            self.patch.update(dict.fromkeys(BOOT_FIELDS))
            return None
        return self.servers(1)[0]

    def overlay_boot_file(self) -> str:
        if self.chance(0.3):
            return self.overlay_boot_file_http()
        self.patch["boot_server"] = self.get("boot_server") or self.servers(1)[0]
        return f'boot\\x86 "{self.rng.randrange(100)}".0'

    def overlay_boot_file_http(self) -> str:
        """Also longer than the file field of DHCP's header."""
        return f"http://{self.servers(1)[0]}/" + "x" * self.rng.choice((5, 150))

    overlay_boot_file_uefi = overlay_boot_file_ipxe = overlay_boot_file
    port_boot_file = port_boot_file_uefi = port_boot_file_ipxe = overlay_boot_file
    port_boot_server, port_boot_file_http = overlay_boot_server, overlay_boot_file_http
