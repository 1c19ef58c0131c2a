# Sourced by the scripts that open the web UI, after library.sh.
# shellcheck shell=bash

# Installs Chromium, Node.js and Playwright if they are missing, and exports their locations for browser.mjs.
ensure_browser() {
  local version=1.66.1
  ensure_commands chromium node:nodejs
  CHROMIUM=$(command -v chromium)
  PLAYWRIGHT=${cache:?}/playwright-core-$version
  export CHROMIUM PLAYWRIGHT
  if [ ! -d "$PLAYWRIGHT/node_modules/playwright-core" ]; then
    ensure_commands npm
    mkdir -p "$PLAYWRIGHT"
    step "fetch playwright-core" npm install --silent --no-save --prefix "$PLAYWRIGHT" "playwright-core@$version"
  fi
}
