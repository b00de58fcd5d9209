"""A window of WebKitGTK for WebKitWebDriver, which has no command to print.

webkit.py FILE WIDTH HEIGHT: webkit.messageHandlers.print.postMessage("") prints upright A4 to FILE. WebKit ignores
window.print() under automation.
"""
import os
import sys

import gi

gi.require_version("Gtk", "3.0")
gi.require_version("WebKit2", "4.1")
from gi.repository import Gtk, WebKit2  # noqa: E402

target, width, height = sys.argv[1:4]


def print_to_file(_manager, _message):
    settings = Gtk.PrintSettings()
    settings.set_printer("Print to File")
    settings.set(Gtk.PRINT_SETTINGS_OUTPUT_URI, f"file://{target}.part")
    settings.set(Gtk.PRINT_SETTINGS_OUTPUT_FILE_FORMAT, "pdf")
    paper = Gtk.PageSetup()
    paper.set_paper_size_and_default_margins(Gtk.PaperSize.new(Gtk.PAPER_NAME_A4))

    operation = WebKit2.PrintOperation.new(view)
    operation.set_print_settings(settings)
    operation.set_page_setup(paper)
    operation.connect("finished", lambda _: os.rename(f"{target}.part", target))
    operation.print_()


def start_session(_context, session):
    info = WebKit2.ApplicationInfo()
    info.set_name("WebKitGTK")
    info.set_version(WebKit2.get_major_version(), WebKit2.get_minor_version(), WebKit2.get_micro_version())
    session.set_application_info(info)
    session.connect("create-web-view", lambda _: view)


context = WebKit2.WebContext.new_ephemeral()
context.set_automation_allowed(True)
context.connect("automation-started", start_session)

view = WebKit2.WebView(web_context=context, is_controlled_by_automation=True)
view.get_settings().set_enable_write_console_messages_to_stdout(True)
view.get_settings().set_hardware_acceleration_policy(WebKit2.HardwareAccelerationPolicy.NEVER)
view.get_user_content_manager().register_script_message_handler("print")
view.get_user_content_manager().connect("script-message-received::print", print_to_file)
view.load_uri("about:blank")

window = Gtk.Window(default_width=int(width), default_height=int(height))
window.add(view)
window.show_all()
Gtk.main()
