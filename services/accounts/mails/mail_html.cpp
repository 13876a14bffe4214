#include "services/accounts/mails/mail_html.h"

#include "common/texts/html.h"

// Mail clients drop style sheets, and some support only tables for layout. So the mail is built
// from tables, and each element has an inline style.

namespace gavel::accounts {
namespace {

constexpr const char* usual_accent = "#1f4266";

std::string table_html(const std::string& attributes, const std::string& cell_attributes,
                       const std::string& content) {
    return R"(<table role="presentation" cellspacing="0" cellpadding="0" )" + attributes +
           "><tr><td " + cell_attributes + ">\n" + content + "\n</td></tr></table>\n";
}

std::string masthead_html(const Letterhead& head) {
    std::string html = R"(<p style="margin:0 0 24px;font:20px Georgia,serif">)";
    if (head.logo != nullptr) {
        html += std::string(R"(<img alt="" height="48" src="cid:)") + head.logo->content_id() +
                R"(" style="display:block;height:48px;margin-bottom:8px">)";
    }
    return html + escaped(head.house) + "</p>\n";
}

std::string qr_code_html(const Letterhead& head, const MailContent& content) {
    if (content.qr_code == nullptr) return "";
    return R"(<img width="240" height="240" style="display:block" alt=")" +
           escaped(head.say("ticket.code")) + R"(" src="cid:)" + content.qr_code->content_id() +
           "\">\n";
}

std::string button_html(const MailContent& content, const std::string& accent) {
    if (content.button.empty()) return "";
    return table_html(R"(style="margin:20px 0")", R"(bgcolor=")" + accent + '"',
                      R"(<a href=")" + escaped(content.button_url) +
                          R"(" style="display:block;padding:14px 28px;color:#ffffff;)"
                          R"(font-weight:bold;text-decoration:none">)" +
                          escaped(content.button) + "</a>");
}

std::string footer_html(const Letterhead& head, const MailContent& content) {
    if (content.unsubscribe_url.empty()) return "";
    return R"(<p style="margin:32px 0 0;font-size:13px"><a style="color:#625e54" href=")" +
           escaped(content.unsubscribe_url) + R"(">)" + escaped(head.say("button.unsubscribe")) +
           "</a></p>";
}

}  // namespace

std::string mail_html(const Letterhead& head, const MailContent& content) {
    const std::string accent = head.accent.empty() ? usual_accent : head.accent;
    const std::string subject = escaped(content.subject);
    // Titles of lots come from sellers, so a URL in a text does not become a link.
    const std::string letter =
        masthead_html(head) + R"(<h1 style="margin:0;font:26px/1.25 Georgia,serif">)" + subject +
        "</h1>\n" + paragraphs_html(content.text, Links::as_text) + '\n' +
        qr_code_html(head, content) + button_html(content, accent) +
        paragraphs_html(content.last_words, Links::as_text) + footer_html(head, content);
    const std::string sheet = table_html(
        R"(width="100%" style="max-width:600px;table-layout:fixed")",
        R"(align="left" bgcolor="#ffffff" style="padding:24px;border-top:6px solid )" + accent +
            R"(;color:#191813;font:16px/1.5 Helvetica,Arial,sans-serif;)"
            R"(word-wrap:break-word")",
        letter);
    return R"(<!doctype html><html lang=")" + escaped(head.language) +
           R"("><head><meta charset="utf-8">)"
           R"(<meta name="viewport" content="width=device-width, initial-scale=1"><title>)" +
           subject + "</title></head>\n" + R"(<body style="margin:0;background:#f5f3ee">)" +
           table_html(R"(width="100%")", R"(align="center" style="padding:16px 8px")", sheet) +
           "</body></html>\n";
}

}  // namespace gavel::accounts
