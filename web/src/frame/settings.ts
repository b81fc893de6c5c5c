// Choices that this browser remembers.
import { effect, signal } from "@preact/signals";

function setting(name: string) {
  const value = signal(localStorage.getItem(name) ?? "");
  effect(() => localStorage.setItem(name, value.value));
  return value;
}

/** "light", "dark", or empty for the system's theme. */
const theme = setting("theme");
effect(() => void (document.documentElement.style.colorScheme = theme.value));

export function toggleTheme() {
  const system = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
  const next = (theme.value || system) === "dark" ? "light" : "dark";
  theme.value = next === system ? "" : next;
}
