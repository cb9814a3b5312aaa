// Adds the theme switch, the search shortcut and live updates. Every page also works without this script.
"use strict";

const POLL_MILLIS = 2000;
const root = document.documentElement;
let isPaused = false;

// Set before the first paint, so that the other theme does not flash.
root.dataset.theme = localStorage.theme || (matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light");

addEventListener("click", event => {
  const button = event.target.closest("button");
  if (button?.id === "theme") {
    localStorage.theme = root.dataset.theme = root.dataset.theme === "dark" ? "light" : "dark";
  } else if (button?.id === "pause") {
    isPaused = !isPaused;
    button.setAttribute("aria-pressed", isPaused);
    button.textContent = isPaused ? "Paused · Resume" : "Updates every 2 s · Pause";
  }
});

addEventListener("keydown", event => {
  if (event.key === "/" && !event.target.closest("input, select")) {
    event.preventDefault();
    document.getElementById("search").focus();
  }
});

// A second click would report the confirmation as used, and hide the result of the first.
addEventListener("submit", event => event.target.querySelector("#confirm")?.setAttribute("disabled", ""));

// Replaces the live parts of the page. Keeps the focus, and leaves a page alone while text is selected.
function update(next) {
  const main = document.getElementById("main");
  const nextMain = next.getElementById("main");
  if (!getSelection().isCollapsed || main.querySelector(":active")) {
    return;
  }
  if (nextMain.dataset.page !== main.dataset.page) {
    main.replaceWith(nextMain);
    document.title = next.title;
    return;
  }
  for (const part of main.querySelectorAll("[data-live]")) {
    const nextPart = next.getElementById(part.id);
    if (!nextPart.isEqualNode(part)) {
      const focused = part.contains(document.activeElement) ? document.activeElement.getAttribute("href") : null;
      part.replaceWith(nextPart);
      [...nextPart.querySelectorAll("a")].find(link => link.getAttribute("href") === focused)?.focus({preventScroll: true});
    }
  }
}

async function poll() {
  if (!document.getElementById("main").hasAttribute("data-polls")) {
    return;
  }
  if (!isPaused && !document.hidden) {
    const offline = document.getElementById("offline");
    try {
      const response = await fetch(location.href, {signal: AbortSignal.timeout(15000)});
      update(new DOMParser().parseFromString(await response.text(), "text/html"));
      offline.hidden = true;
    } catch {
      offline.hidden = false;
    }
  }
  setTimeout(poll, POLL_MILLIS);
}

addEventListener("DOMContentLoaded", () => setTimeout(poll, POLL_MILLIS));
