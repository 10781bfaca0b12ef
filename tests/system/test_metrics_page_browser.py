"""The status page in Chromium: it is whole, readable and quiet, and follows what happens."""

import shutil
import time
import urllib.parse

import pytest

from browser import Browser
from daemon import free_port
from health import QUICK, Listener, check, checked
from kit.commands import commit
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from kit.metrics import settings
from netconf import real, server, servers, stays, wait_for
from status_page import EVIL, TOKEN, add_olga

pytestmark = pytest.mark.skipif(not shutil.which("chromedriver"),
                                reason="chromium-driver is not installed")

# The least contrast of texts with what is behind them, and which text that is (WCAG 2.1, 1.4.3).
CONTRAST = """
const canvas = document.createElement('canvas').getContext('2d', {willReadFrequently: true});
function colour(text) {
  canvas.clearRect(0, 0, 1, 1); canvas.fillStyle = text; canvas.fillRect(0, 0, 1, 1);
  return [...canvas.getImageData(0, 0, 1, 1).data];
}
function light(colour) {
  const [r, g, b] = colour.map(c => c / 255).map(
    c => c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4);
  return 0.2126 * r + 0.7152 * g + 0.0722 * b;
}
function ground(element) {
  for (; element; element = element.parentElement) {
    const found = colour(getComputedStyle(element).backgroundColor);
    if (found[3] === 255) return found;
  }
  return [255, 255, 255, 255];
}
let worst = [21, ''];
for (const element of document.body.querySelectorAll('*')) {
  const texts = [...element.childNodes].filter(n => n.nodeType === 3 && n.data.trim());
  if (!texts.length || !element.offsetParent || ['SCRIPT', 'STYLE'].includes(element.tagName))
    continue;
  const [a, b] = [light(colour(getComputedStyle(element).color)), light(ground(element))];
  const ratio = (Math.max(a, b) + 0.05) / (Math.min(a, b) + 0.05);
  if (ratio < worst[0]) worst = [ratio, texts[0].data];
}
return worst;
"""
TEXT = "return document.querySelector('main').innerText"
LIVE = "return document.getElementById('live').innerText"
REQUESTS = "return performance.getEntriesByType('resource').length"


@pytest.fixture(name="browser", scope="module")
def fixture_browser():
    with Browser() as browser:
        yield browser


@pytest.fixture(name="url")
def fixture_url(session):
    """The page of a node with one real server that is down."""
    port, up, down = free_port(), Listener(), free_port()
    session.set(settings(port, f"<token>{TOKEN}</token>")
                + checked(QUICK + check("tcp"), real("127.0.0.1", up.port),
                          real("127.0.0.1", down)))
    return f"http://wall:{TOKEN}@127.0.0.1:{port}/"


def test_metrics_page_fits_and_can_be_read(browser, url):
    browser.console()
    for width in (390, 1280, 2560):
        for dark in (False, True):
            browser.look_at(width, 900, dark)
            browser.open(url)
            wait_for(lambda: "real-server-down" in browser.run(TEXT), "the alarm on the page")
            assert browser.run("return document.documentElement.scrollWidth") <= width
            ratio, text = browser.run(CONTRAST)
            assert ratio >= 4.5, f"'{text}' has a contrast of {ratio:.1f} (dark: {dark})"
    wait_for(lambda: browser.run("return document.getElementById('live').innerText") == "Live",
             "the first request")
    assert not [line for line in browser.console() if "chrome://" not in line]


def test_metrics_page_leaves_no_room_for_a_graph_without_data(browser, url, session):
    session.set('<metrics-history xmlns="urn:noria:yang:noria-metrics-history">'
                "<enabled>true</enabled></metrics-history>")
    widths = "return [...document.querySelectorAll('.trend')].map(each => each.offsetWidth)"
    for width in (390, 1280):
        browser.look_at(width, 900)
        assert wait_for(lambda: browser.open(url) or browser.run(widths), "the column") == [0, 0]


def test_metrics_page_follows_what_happens(browser, url, daemon, session):
    browser.look_at(1280, 900)
    browser.open(url)
    wait_for(lambda: browser.run("return document.getElementById('live').innerText") == "Live",
             "the first request")
    browser.run("window.stays = true")
    session.set(servers(server("late", "<description>" + EVIL.replace("&", "&amp;").replace(
        "<", "&lt;") + "</description>", "192.0.2.2", 80)))
    wait_for(lambda: EVIL in browser.run(TEXT), "the new virtual server on the page")
    assert browser.run("return window.stays")  # the page was not loaded again
    daemon.stop()
    wait_for(lambda: "does not answer" in browser.run(
        "return document.getElementById('live').innerText"), "the page to tell that it is old")
    assert "late" in browser.run(TEXT) and "All is well" not in browser.run(TEXT)
    assert "does not answer (" in browser.run("return document.title")
    daemon.start()
    wait_for(lambda: browser.run("return document.getElementById('live').innerText") == "Live",
             "the page to go on")


def test_metrics_page_is_used_by_keyboard(browser, url, session):
    browser.look_at(390, 700)
    browser.open(url)
    # Until both real servers are checked, the alarm is missing or a section of notes follows it.
    links = "return [...document.querySelectorAll('nav a')].map(each => each.hash)"
    wait_for(lambda: "real-server-down" in browser.run(TEXT)
             and browser.run(links)[:2] == ["#alarms", "#servers"], "the first checks on the page")
    browser.run("document.activeElement.blur()")
    browser.press("\ue004", "\ue004")  # Tab
    focused = "const a = document.activeElement; return [a.hash, getComputedStyle(a).outlineStyle]"
    assert browser.run(focused) == ["#servers", "solid"]
    browser.press("\ue007")  # Enter
    wait_for(lambda: browser.run("return Math.abs(document.getElementById('servers')"
                                 ".getBoundingClientRect().top) < 200"), "the section in view")
    session.set(servers(server("late", "", "192.0.2.2", 80)))
    wait_for(lambda: "late" in browser.run(TEXT), "the page to be drawn anew")
    browser.press("\ue004")  # Tab goes on in that section
    assert browser.run("return document.activeElement.matches('#servers summary')")


def test_metrics_page_needs_no_javascript(browser, url):
    browser.look_at(1280, 900, script=False)
    browser.open(url)
    browser.look_at(1280, 900)
    assert "127.0.0.1" in browser.run(TEXT)


def open_live(browser, url):
    browser.open(url)
    wait_for(lambda: browser.run(LIVE) == "Live", "the first request")


@pytest.mark.parametrize("user, ending", [
    ("olga:secret", ["delete netconf-server user olga"]),
    ("olga:secret", None),
    (f"wall:{TOKEN}", ["set metrics openmetrics token another-token"])],
    ids=["user", "password", "token"])
def test_metrics_page_says_that_its_login_has_ended(browser, url, daemon, user, ending):
    commit(daemon, *add_olga())
    open_live(browser, url.replace(f"wall:{TOKEN}", user))
    commit(daemon, *ending or add_olga("changed"))
    wait_for(lambda: browser.run(LIVE) != "Live", "the end")
    assert "The login has ended" in browser.run(TEXT) and "answer" not in browser.run(TEXT)
    assert browser.run("return document.querySelector('header a').innerText") == "Log in again"
    requests, failures = browser.run(REQUESTS), daemon.log().count("by HTTP failed")
    commit(daemon, "set virtual-server late address 192.0.2.2:80")
    stays(lambda: browser.run(REQUESTS) == requests, "no further request", 3)
    assert daemon.log().count("by HTTP failed") == failures and "late" not in browser.run(TEXT)


def test_metrics_page_shows_a_change_in_each_of_ten_tabs(browser, url, daemon):
    """Each tab notes when it has the change, since a look would bring the tab to the front."""
    first, tabs = browser.call("GET", "/window"), []
    for _ in range(10):
        tabs.append(browser.call("POST", "/window/new", {"type": "tab"})["handle"])
        browser.call("POST", "/window", {"handle": tabs[-1]})
        open_live(browser, url)
        browser.run("""new MutationObserver(() => {
            if (document.getElementById('server-late')) window.seen ??= Date.now() / 1000;
          }).observe(document.body, {childList: true, subtree: true});""")
    commit(daemon, "set virtual-server late address 192.0.2.2:80")
    committed = time.time()
    stays(lambda: browser.run(LIVE) == "Live", "the front tab", 3)
    for tab in tabs:
        browser.call("POST", "/window", {"handle": tab})
        assert wait_for(lambda: browser.run("return window.seen"), "the change") < committed + 3
        assert browser.run(LIVE) == "Live"
        browser.call("DELETE", "/window")
    browser.call("POST", "/window", {"handle": first})


def test_metrics_page_keeps_the_selection(browser, url, daemon):
    browser.look_at(1280, 900)
    open_live(browser, url)
    wait_for(lambda: "real-server-down" in browser.run(TEXT), "the alarm on the page")
    browser.run("getSelection().selectAllChildren(document.querySelector('details li span'))")
    address = browser.run("return getSelection().toString()")
    commit(daemon, "set virtual-server early address 192.0.2.2:80",
           "set virtual-server web description changed")
    wait_for(lambda: "early" in browser.run(TEXT), "the page to be drawn anew")
    assert browser.run("return getSelection().toString()") == address != ""


def test_metrics_page_takes_a_token_with_a_slash_in_its_url(browser, url, daemon):
    commit(daemon, "set metrics openmetrics token correct/horse+battery=")
    open_live(browser, url.replace(TOKEN, urllib.parse.quote("correct/horse+battery=", safe="+=")))
    assert "web" in browser.run(TEXT)
