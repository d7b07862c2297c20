# It shares its target with mail@1.
id: reminders@1
types: [reminders]
deliver-to: mail
