// Choices that this browser remembers.
import { computed, effect, signal } from "@preact/signals";

function setting(name: string) {
  const value = signal(localStorage.getItem(name) ?? "");
  effect(() => localStorage.setItem(name, value.value));
  return value;
}

/** "light", "dark", or empty for the system's theme. */
const theme = setting("theme");
effect(() => void (document.documentElement.style.colorScheme = theme.value));

const darkSystem = matchMedia("(prefers-color-scheme: dark)");
const systemIsDark = signal(darkSystem.matches);
darkSystem.onchange = () => (systemIsDark.value = darkSystem.matches);

export const isDark = computed(() => (theme.value ? theme.value === "dark" : systemIsDark.value));

export function toggleTheme() {
  theme.value = isDark.value !== systemIsDark.value ? "" : isDark.value ? "light" : "dark";
}

/** Not empty when keys of a single letter are switched off. */
export const lettersOff = setting("letters-off");
